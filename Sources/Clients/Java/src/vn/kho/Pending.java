package vn.kho;

import java.util.ArrayDeque;

/** A request under way, and what has come for it. One thread waits for it. Guarded by itself, but for what says otherwise. */
final class Pending {
    final int stream;
    final boolean isScan;
    /** Guarded by the connection: batches that the node may still send. */
    int credit;
    /** Guarded by the connection: the writer has taken the frame. */
    boolean isSent;
    /** Guarded by the connection: nobody waits any more. */
    boolean isAbandoned;
    /** When the waiting thread last took something, by {@link System#nanoTime}. */
    volatile long lastTaken = System.nanoTime();

    private final ArrayDeque<Frame> frames = new ArrayDeque<>(1);
    private Stopped end;

    Pending(int stream, boolean isScan, int credit) {
        this.stream = stream;
        this.isScan = isScan;
        this.credit = credit;
    }

    synchronized void push(Frame frame) {
        frames.add(frame);
        notify();
    }

    /** Nothing more will come. */
    synchronized void end(Stopped end) {
        if (this.end == null) this.end = end;
        notify();
    }

    /** The next frame; null at the deadline. Throws how the request ended once all frames are taken. */
    synchronized Frame take(long deadline) throws Stopped, InterruptedException {
        while (frames.isEmpty()) {
            if (end != null) throw end;
            long left = deadline - System.nanoTime();
            if (left <= 0) return null;
            wait(left / 1_000_000, (int) (left % 1_000_000));
        }
        lastTaken = System.nanoTime();
        return frames.remove();
    }
}
