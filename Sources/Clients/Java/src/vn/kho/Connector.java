package vn.kho;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Keeps one connection to one of the nodes, and makes another when it is lost. Any number of threads may wait for it. */
final class Connector {
    /** One try of every node. */
    private static final class Round {
        final CountDownLatch isOver = new CountDownLatch(1);
        volatile Connection connection;
        /** If no node could be connected: what was found at each, and what a node said that would say so again. */
        volatile String reasons;
        volatile KhoException refusal;
    }

    /** How often the certificate files are read while there is a connection. */
    private static final long RELOAD_NANOS = 5_000_000_000L;

    final CertificateFiles files;
    private final Settings settings;
    private final Dialler dialler;
    private final long silenceNanos;

    // Guarded by this.
    private final List<String> learned = new ArrayList<>();
    /** When each node was tried last, so that the one which was left alone for longest is the next. */
    private final Map<String, Long> tried = new HashMap<>();
    private long tries;
    private Round round;
    private volatile Connection current;
    private volatile boolean isClosed;
    /** What was found at the node that was tried last, if it could not be connected. */
    private volatile String lastFailure;
    /** Every connection that has not ended, for the watch. */
    private final List<Connection> all = new ArrayList<>();
    private Thread watch;

    Connector(Settings settings) {
        this.settings = settings;
        files = new CertificateFiles(settings);
        dialler = new Dialler(settings);
        silenceNanos = settings.silence().toNanos();
    }

    /** A connection that takes requests; made if there is none. */
    Connection connection(long deadline) throws Stopped {
        Connection ready = current;
        if (ready != null && ready.isUsable()) return ready;
        Round waited = round();
        try {
            if (!waited.isOver.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new Stopped(Stopped.Why.TIMED_OUT, false, "no node was connected before the deadline"
                        + (lastFailure == null ? "" : "; " + lastFailure));
            }
        } catch (InterruptedException e) {
            throw new Stopped(Stopped.Why.INTERRUPTED, false, "interrupted");
        }
        if (waited.connection != null) return waited.connection;
        if (waited.refusal != null) throw waited.refusal;
        throw new Stopped(Stopped.Why.LOST, false, waited.reasons);
    }

    /** The round that is under way, or a new one. */
    private synchronized Round round() throws Stopped {
        if (isClosed) throw new Stopped(Stopped.Why.CLOSED, false, "the client is closed");
        if (round != null && round.isOver.getCount() > 0) return round;
        if (round != null && round.connection != null && round.connection.isUsable()) return round;
        return begin();
    }

    private synchronized Round begin() {
        Round next = new Round();
        round = next;
        start(() -> dial(next), "kho-read");
        return next;
    }

    private static Thread start(Runnable body, String name) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Tries every node, and goes on as the reader of the first that answers. */
    private void dial(Round round) {
        StringBuilder reasons = new StringBuilder("no node answers");
        boolean areStrangers = true;
        Identity identity = files.reload();
        for (String node : nodes()) {
            String reason;
            boolean isStranger = false;
            try {
                Connection connection = dialler.dial(node, identity, this::watch);
                publish(round, connection);
                lastFailure = null;
                Thread.currentThread().setName("kho-read " + node);
                connection.read();
                return;
            } catch (KhoException e) {
                // A node's own words. Another may take this client, if it is not the client's fault.
                if (!(e instanceof KhoException.Unavailable)) round.refusal = e;
                reason = e.getMessage();
            } catch (IOException e) {
                reason = Connection.text(e);
                isStranger = e instanceof SSLPeerUnverifiedException || e.getCause() instanceof CertificateException;
            } catch (Malformed e) {
                reason = "protocol error: " + e.getMessage();
            }
            areStrangers &= isStranger;
            lastFailure = node + ": " + reason;
            reasons.append("; ").append(lastFailure);
        }
        round.reasons = reasons + files.fault();
        // Whose certificate is no node's today, will have none in a second.
        if (areStrangers) round.refusal = KhoException.unavailable(round.reasons);
        round.isOver.countDown();
    }

    /** Those that were given, then those that nodes named; of these first those that were not tried for longest. */
    private synchronized List<String> nodes() {
        List<String> nodes = new ArrayList<>(settings.nodes());
        nodes.addAll(learned);
        nodes.sort(Comparator.comparing(node -> tried.getOrDefault(node, 0L)));
        return nodes;
    }

    private synchronized void publish(Round round, Connection connection) {
        tried.put(connection.address, ++tries);
        learned.clear();
        for (String node : connection.welcome().queryNodes()) {
            boolean isNew = !settings.nodes().contains(node) && !learned.contains(node);
            if (isNew && isAddress(node) && learned.size() < Limits.LEARNED_NODES) learned.add(node);
        }
        tried.keySet().removeIf(node -> !settings.nodes().contains(node) && !learned.contains(node));
        if (isClosed) connection.end("the client was closed");
        Connection old = current;
        current = connection;
        if (old != null) old.retire();
        round.connection = connection;
        round.isOver.countDown();
    }

    private static boolean isAddress(String node) {
        try {
            Dialler.address(node);
            return true;
        } catch (KhoException e) {
            return false;
        }
    }

    /** The next request goes to another node. What is under way on the connection is still answered. */
    void leave(Connection connection) {
        connection.retire();
    }

    synchronized boolean hasAlternatives() {
        return settings.nodes().size() + learned.size() > 1;
    }

    void close() {
        List<Connection> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(all);
            if (watch != null) LockSupport.unpark(watch);
        }
        for (Connection connection : open) connection.end("the client was closed");
    }

    // The watch: one thread looks after all connections, as long as there are any.

    private synchronized void watch(Connection connection) {
        all.add(connection);
        if (watch == null) watch = start(this::keepWatch, "kho-watch");
    }

    /**
     * Connects again if the certificate files have changed. The old connection stays if that fails, since the node may not
     * trust them yet; but not if an authority has gone, which may be the node's.
     */
    void replaceOutdated() {
        Identity identity = files.reload();
        synchronized (this) {
            for (Connection connection : all) {
                if (!identity.trustsAllOf(connection.identity)) connection.end("an authority is no longer trusted");
            }
            boolean isOutdated = current != null && current.isUsable() && current.identity != identity;
            if (isOutdated && round.isOver.getCount() == 0) begin();
        }
    }

    private void keepWatch() {
        long reloaded = System.nanoTime();
        while (true) {
            LockSupport.parkNanos(Math.min(silenceNanos, RELOAD_NANOS) / 4);
            List<Connection> open;
            synchronized (this) {
                all.removeIf(Connection::isOver);
                if (all.isEmpty()) {
                    watch = null;
                    return;
                }
                open = List.copyOf(all);
            }
            long now = System.nanoTime();
            for (Connection connection : open) connection.tick(now);
            if (now - reloaded >= RELOAD_NANOS) {
                reloaded = now;
                replaceOutdated();
            }
        }
    }
}
