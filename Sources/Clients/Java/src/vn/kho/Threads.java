package vn.kho;

/** Starts the client's threads. Each has a cleanup, so that no call waits for a thread that has died. */
final class Threads {
    /** Why a connection ends whose thread has died. */
    static final String FAILED = "a thread of the client failed";
    /** The pause between attempts at a cleanup while the heap is full. */
    private static final long PAUSE_MILLIS = 50;

    static {
        // A class whose initialiser runs out of memory stays unusable. These are otherwise first used in a failure.
        Stopped.Why.values();
        Connector.Move.values();
        KhoException.unavailable(FAILED).name();
    }

    private Threads() {}

    /** Runs the body on a daemon thread, and the cleanup however the body ends. The cleanup must be idempotent. */
    static Thread start(String name, Runnable body, Runnable cleanup) {
        Thread thread = new Thread(() -> {
            try {
                body.run();
            } finally {
                finish(cleanup);
            }
        }, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Repeats the cleanup until there is memory for it: even a lock may allocate. */
    private static void finish(Runnable cleanup) {
        for (long pause = 0; ; pause = PAUSE_MILLIS) {
            try {
                if (pause > 0) Thread.sleep(pause);
                cleanup.run();
                return;
            } catch (OutOfMemoryError | InterruptedException e) {
                // The thread ends after the cleanup, which is all that an interrupt asks for.
            }
        }
    }
}
