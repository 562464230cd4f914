package vn.kho;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLSocket;

/**
 * A connection to a node, shared by any number of threads. One thread reads it and one writes it, so that no caller waits
 * for a socket beyond its deadline. The connection ends with either thread.
 */
final class Connection {
    static final String NO_GREETING = "the node accepted the connection and did not greet in time";
    /** Bytes that are written at once. */
    private static final int WRITE_BYTES = 64 << 10;
    /** After so long without its reader a scan gives its stream back, and goes on with its token later. */
    private static final long IDLE_SCAN_NANOS = 30_000_000_000L;

    private record Outgoing(byte[] frame, Pending pending) {}

    final String address;
    /** What it was made with. */
    final Identity identity;
    final long openedAt = System.nanoTime();
    private final SSLSocket tls;
    private final NodeSocket plain;
    private final InputStream in;
    private final long silenceNanos;
    private final long greetBy;
    private volatile Answers.Welcome welcome;
    /** By tokens: whose requests they make. */
    private final Map<String, Answers.Bound> handles = new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition hasOutput = lock.newCondition();
    private final Condition hasRoom = lock.newCondition();
    private final ConnectionState state = new ConnectionState();
    private Pending[] pending = {};
    private final ArrayDeque<Outgoing> outgoing = new ArrayDeque<>();
    private String closedBecause;
    /** When the node last sent something, or began to owe an answer. */
    private volatile long lastHeard = System.nanoTime();
    private boolean askedForSign;
    /** When the PING was sent, or its PONG was last found overdue. */
    private long askedAt;
    /** When large requests have arrived even over a link of 1 MB/s. A PING waits behind them. */
    private long uploadEnd = System.nanoTime();
    /** Whether a PONG is overdue, and nothing else has come either. */
    volatile boolean isSilent;
    /** Whether the node has sent GOAWAY. It may still work. */
    volatile boolean wasSentAway;
    /** A caller ran out of memory, and may have leaked a stream or damaged the queue. The next tick ends it. */
    volatile boolean isBroken;
    /** The first reason why it takes no new requests; null while it does. */
    volatile String leftBecause;

    /**
     * @param tls connected, and its peer checked
     * @param plain the socket below it, which can be closed whatever the other does
     * @param greetBy until when the node must have greeted, by {@link System#nanoTime}
     */
    Connection(String address, Identity identity, SSLSocket tls, NodeSocket plain, long silenceNanos, long greetBy)
            throws IOException {
        this.identity = identity;
        this.address = address;
        this.tls = tls;
        this.plain = plain;
        this.silenceNanos = silenceNanos;
        this.greetBy = greetBy;
        in = new BufferedInputStream(tls.getInputStream(), WRITE_BYTES);
    }

    Answers.Welcome welcome() {
        return welcome;
    }

    /** Why it ended; null if it did not. */
    String closedBecause() {
        lock.lock();
        try {
            return closedBecause;
        } finally {
            lock.unlock();
        }
    }

    boolean isOver() {
        return closedBecause() != null;
    }

    boolean isUsable() {
        lock.lock();
        try {
            return state.isOpen();
        } finally {
            lock.unlock();
        }
    }

    // Greeting, then reading on one thread.

    /** Sends HELLO, waits for WELCOME, and starts the reader and the writer. */
    void greet(byte[] hello) throws IOException, Malformed, KhoException {
        OutputStream out = tls.getOutputStream();
        out.write(Frame.bytes(Opcode.HELLO, 0, hello));
        out.flush();
        Frame frame = Frame.read(in, Limits.GREETING_FRAME_BYTES);
        switch (state.receive(frame.opcode, frame.flags, frame.stream)) {
            case WELCOME -> { }
            case CONNECTION_ERROR -> throw KhoException.of(new NodeError(new Input(frame.body)));
            default -> throw new Malformed(state.violation, "the node did not greet");
        }
        Answers.Welcome greeting = Answers.Welcome.read(new Input(frame.body));
        if (greeting.version() != 1 || greeting.requestsInFlight() < 1) {
            throw new Malformed(ErrorNumbers.UNSUPPORTED_VERSION, "the node chose version " + greeting.version());
        }
        greeting.requireFeatures();
        lock.lock();
        try {
            state.welcomed(greeting.requestsInFlight());
            pending = new Pending[state.capacity() + 1];
        } finally {
            lock.unlock();
        }
        plain.isGreeted = true;
        Runnable cleanup = () -> end(Threads.FAILED);
        Threads.start("kho-write " + address, this::write, cleanup);
        Threads.start("kho-read " + address, this::read, cleanup);
        welcome = greeting;
    }

    /** Hands out answers until the connection ends. */
    private void read() {
        try {
            while (true) take(Frame.read(in, Limits.FRAME_BYTES));
        } catch (Malformed e) {
            end("protocol error: " + e.getMessage());
        } catch (IOException e) {
            end(text(e));
        }
    }

    static String text(IOException e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }

    private void take(Frame frame) throws Malformed, IOException {
        Pending receiver = null;
        lock.lock();
        try {
            endSilence();
            switch (state.receive(frame.opcode, frame.flags, frame.stream)) {
                case ANSWER -> receiver = receiver(frame);
                case PONG -> { }
                case GO_AWAY -> {
                    wasSentAway = true;
                    retire("the node sent GOAWAY");
                }
                case CONNECTION_ERROR -> throw new IOException(new NodeError(new Input(frame.body)).toString());
                default -> throw new Malformed(state.violation, ErrorNumbers.name(state.violation));
            }
        } finally {
            lock.unlock();
        }
        if (receiver != null) receiver.push(frame);
    }

    /** Who waits for this answer; null if nobody does any more. */
    private Pending receiver(Frame frame) throws Malformed {
        Pending receiver = pending[frame.stream];
        boolean isLast = frame.opcode != Opcode.SCAN_BATCH.number || Answers.isLastBatch(new Input(frame.body));
        if (frame.opcode == Opcode.SCAN_BATCH.number && (!receiver.isScan || --receiver.credit < 0)) {
            throw new Malformed(ErrorNumbers.OUT_OF_ORDER, "a batch that nobody asked for");
        }
        if (isLast) release(receiver);
        return receiver.isAbandoned ? null : receiver;
    }

    private void release(Pending finished) {
        pending[finished.stream] = null;
        state.finish(finished.stream);
        hasRoom.signal();
        closeIfDrained();
    }

    // Writing: one thread.

    private void write() {
        byte[] buffer = new byte[WRITE_BYTES];
        List<Outgoing> taken = new ArrayList<>();
        try {
            OutputStream out = tls.getOutputStream();
            while (takeOutgoing(taken)) {
                int length = 0;
                for (Outgoing next : taken) {
                    byte[] frame = next.frame;
                    if (length + frame.length > buffer.length) {
                        out.write(buffer, 0, length);
                        length = 0;
                    }
                    if (frame.length > buffer.length) {
                        out.write(frame);
                    } else {
                        System.arraycopy(frame, 0, buffer, length, frame.length);
                        length += frame.length;
                    }
                }
                out.write(buffer, 0, length);
                taken.clear();
            }
            // Says to the node that nothing follows.
            tls.close();
        } catch (IOException e) {
            end(text(e));
        }
    }

    /** Waits for frames; false at the connection's end. */
    private boolean takeOutgoing(List<Outgoing> taken) {
        lock.lock();
        try {
            while (outgoing.isEmpty() && !state.isClosed()) hasOutput.awaitUninterruptibly();
            if (state.isClosed()) return false;
            for (Outgoing next = outgoing.poll(); next != null; next = outgoing.poll()) {
                // Given up before it was sent.
                if (next.pending != null && next.pending.isAbandoned) continue;
                if (next.pending != null) next.pending.isSent = true;
                taken.add(next);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    // Callers.

    /** Sends a request and waits for its answer, as {@link #next} does. */
    Input call(Opcode opcode, byte[] body, Opcode answer, long deadline) throws Stopped, Malformed {
        return next(send(opcode, body, 1, deadline), answer, deadline);
    }

    /** Sends a request; waits for a free stream if there is none. */
    Pending send(Opcode opcode, byte[] body, int credit, long deadline) throws Stopped {
        long bytes = Limits.FRAME_HEADER_BYTES + (long) body.length;
        if (bytes > Math.min(welcome.frameBytes(), Limits.FRAME_BYTES)) {
            throw KhoException.of(new NodeError(ErrorNumbers.TOO_LARGE, 7, NodeError.Retry.NEVER,
                    "the request or its answer is too large", "yêu cầu hoặc kết quả quá lớn"));
        }
        Pending request = open(opcode == Opcode.SCAN, credit, deadline);
        byte[] frame = Frame.bytes(opcode, request.stream, body);
        post(new Outgoing(frame, request));
        return request;
    }

    private Pending open(boolean isScan, int credit, long deadline) throws Stopped {
        lock.lock();
        try {
            int stream;
            while ((stream = state.open()) == 0) {
                if (!state.isOpen()) throw new Stopped(Stopped.Why.LOST, false, reason());
                long left = deadline - System.nanoTime();
                if (left <= 0) throw new Stopped(Stopped.Why.TIMED_OUT, false, "too many requests are under way");
                hasRoom.awaitNanos(left);
            }
            if (state.underWay() == 1) {
                // Silence from before says nothing.
                endSilence();
            }
            return pending[stream] = new Pending(stream, isScan, credit);
        } catch (InterruptedException e) {
            throw new Stopped(Stopped.Why.INTERRUPTED, false, "interrupted");
        } finally {
            lock.unlock();
        }
    }

    private String reason() {
        return closedBecause == null ? "the node takes no new requests" : closedBecause;
    }

    private void post(Outgoing next) {
        lock.lock();
        try {
            if (state.isClosed()) return;
            if (next.frame.length > WRITE_BYTES) {
                uploadEnd += Math.max(0, System.nanoTime() + 1_000L * next.frame.length - uploadEnd);
            }
            outgoing.add(next);
            hasOutput.signal();
        } finally {
            lock.unlock();
        }
    }

    /**
     * The body of the answer's next frame, which must be of this kind. An ERROR is thrown as a {@link KhoException}.
     * The deadline and an interrupt abandon the request.
     */
    Input next(Pending request, Opcode answer, long deadline) throws Stopped, Malformed {
        Frame frame;
        try {
            frame = request.take(deadline);
        } catch (InterruptedException e) {
            throw new Stopped(Stopped.Why.INTERRUPTED, abandon(request), "interrupted");
        }
        if (frame == null) throw new Stopped(Stopped.Why.TIMED_OUT, abandon(request), "no answer before the deadline");
        if (frame.opcode == answer.number) return new Input(frame.body);
        if (frame.opcode != Opcode.ERROR.number) throw Malformed.body("an answer of the kind " + frame.opcode);
        throw KhoException.of(new NodeError(new Input(frame.body)));
    }

    /** Grants a scan another batch. */
    void grant(Pending scan) {
        lock.lock();
        try {
            if (pending.length <= scan.stream || pending[scan.stream] != scan || scan.isAbandoned) return;
            scan.credit++;
            // Under the lock, or the stream's number could belong to the next request by then.
            post(new Outgoing(Frame.bytes(Opcode.SCAN_CREDIT, scan.stream, Requests.scanCredit(1)), null));
        } finally {
            lock.unlock();
        }
    }

    /** Nobody waits for the request any more. Returns whether the node may have received it. */
    boolean abandon(Pending request) {
        lock.lock();
        try {
            if (request.isAbandoned || pending[request.stream] != request) return request.isSent;
            request.isAbandoned = true;
            if (request.isSent) {
                outgoing.add(new Outgoing(Frame.bytes(Opcode.CANCEL, request.stream, Bytes.NONE), null));
                hasOutput.signal();
            } else {
                release(request);
            }
            return request.isSent;
        } finally {
            lock.unlock();
        }
    }

    // Who asks.

    /** Whose requests this token makes on this connection. Sends BIND if that is not known yet. */
    Answers.Bound bind(String token, long deadline) throws Stopped, Malformed {
        Answers.Bound bound = handles.get(token);
        if (bound != null) return bound;
        if (!hasRoomForHandle()) throw new Stopped(Stopped.Why.LOST, false, "the connection has no handle left");
        bound = Answers.Bound.read(call(Opcode.BIND, Requests.bind(Bytes.utf8(token)), Opcode.BOUND, deadline));
        handles.put(token, bound);
        return bound;
    }

    /** False if the connection has as many handles as it may: another must take its place. */
    private boolean hasRoomForHandle() {
        if (handles.size() < welcome.handles()) return true;
        // The node has dropped those that ended. If its clock is behind, a token that is bound again has the same handle.
        long now = System.currentTimeMillis();
        handles.values().removeIf(bound -> bound.ends() != 0 && bound.ends() < now);
        return handles.size() < welcome.handles();
    }

    void unbind(String token, Answers.Bound bound) {
        handles.remove(token, bound);
    }

    // Ends.

    /** Looks after a node that says nothing; called again and again. Returns whether other nodes should be tried. */
    boolean tick(long now, long overdueNanos) {
        boolean fallsSilent = false;
        String failure = null;
        lock.lock();
        try {
            if (state.isClosed()) return false;
            if (isBroken) {
                failure = "the client ran out of memory";
            } else if (welcome == null) {
                if (now - greetBy > 0) failure = NO_GREETING;
            } else if (state.underWay() > 0) {
                long silence = now - lastHeard;
                if (silence > 2 * silenceNanos) {
                    failure = "the node stopped answering";
                } else if (askedForSign) {
                    fallsSilent = now - askedAt > overdueNanos && now - uploadEnd >= 0;
                    if (fallsSilent) {
                        isSilent = true;
                        askedAt = now;
                    }
                } else if (silence > Math.min(silenceNanos, overdueNanos)) {
                    askedForSign = true;
                    askedAt = now;
                    outgoing.add(new Outgoing(Frame.bytes(Opcode.PING, 0, Requests.ping(now)), null));
                    hasOutput.signal();
                }
                releaseIdleScans(now);
            }
        } finally {
            lock.unlock();
        }
        if (failure != null) end(failure);
        return fallsSilent;
    }

    private void endSilence() {
        lastHeard = System.nanoTime();
        if (askedForSign) isSilent = false;
        askedForSign = false;
    }

    /** Scans whose reader takes nothing would keep their streams for ever. */
    private void releaseIdleScans(long now) {
        for (Pending scan : pending) {
            if (scan == null || !scan.isScan || scan.credit > 0 || scan.isAbandoned) continue;
            if (now - scan.lastTaken < IDLE_SCAN_NANOS) continue;
            abandon(scan);
            scan.end(new Stopped(Stopped.Why.IDLE, true, "the scan was not read for a while"));
        }
    }

    /** Takes no new requests, and closes when those under way are answered. */
    void retire(String reason) {
        lock.lock();
        try {
            if (leftBecause == null) leftBecause = reason;
            state.drain();
            hasRoom.signalAll();
            closeIfDrained();
        } finally {
            lock.unlock();
        }
    }

    private void closeIfDrained() {
        if (!state.isDrained()) return;
        closedBecause = "the connection was given up";
        state.close();
        hasOutput.signal();
        hasRoom.signalAll();
    }

    /** Ends the connection at once: whatever is under way is lost. It can be repeated if it fails halfway. */
    void end(String reason) {
        lock.lock();
        try {
            if (closedBecause == null) closedBecause = reason;
            if (leftBecause == null) leftBecause = reason;
            state.close();
            outgoing.clear();
            hasOutput.signal();
            hasRoom.signalAll();
            for (int stream = 0; stream < pending.length; stream++) {
                Pending lost = pending[stream];
                if (lost != null) lost.end(new Stopped(Stopped.Why.LOST, lost.isSent, closedBecause));
                pending[stream] = null;
            }
        } finally {
            lock.unlock();
        }
        plain.abort();
    }
}
