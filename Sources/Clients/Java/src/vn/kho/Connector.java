package vn.kho;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
        volatile String reasons = Threads.FAILED;
        volatile KhoException refusal;
    }

    /** A node to dial, and the connection whose cluster it must have; null for any. */
    private record Candidate(String node, Connection like) {}

    /** Why a client tries other nodes while it has a connection. */
    enum Move {
        SILENT("the node is silent"), IMPAIRED("the node is impaired"), NOT_PREFERRED("a preferred node answers again");

        final String reason;

        Move(String reason) {
            this.reason = reason;
        }
    }

    private static final System.Logger LOG = System.getLogger("vn.kho");

    /** How often the certificate files are read while there is a connection. */
    private static final long RELOAD_NANOS = 5_000_000_000L;

    final CertificateFiles files;
    private final NodeChoice choice;
    private final Dialler dialler;
    private final long silenceNanos;

    // Guarded by this.
    /** Whether other nodes are being tried because the one in use is silent. */
    private boolean isSearching;
    private Round round;
    private volatile Connection current;
    private volatile boolean isClosed;
    /** What was found at the node that was tried last, if it could not be connected. */
    private volatile String lastFailure;
    /** Every connection that has not ended, for the watch. */
    private final List<Connection> all = new ArrayList<>();
    private Thread watch;

    Connector(Settings settings) {
        choice = new NodeChoice(settings.nodes());
        files = new CertificateFiles(settings);
        dialler = new Dialler(settings);
        silenceNanos = settings.silence().toNanos();
    }

    /** A connection that takes requests; made if there is none. */
    Connection connection(long deadline) throws Stopped {
        Connection ready = current;
        if (ready != null && ready.isUsable()) return ready;
        Round waited = round(deadline);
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
    private synchronized Round round(long deadline) throws Stopped {
        if (isClosed) throw new Stopped(Stopped.Why.CLOSED, false, "the client is closed");
        if (round != null && round.isOver.getCount() > 0) return round;
        if (round != null && round.connection != null && round.connection.isUsable()) return round;
        return begin(deadline);
    }

    private synchronized Round begin(long deadline) {
        List<Candidate> candidates = candidates(System.nanoTime());
        Round next = new Round();
        Threads.start("kho-connect", () -> dial(next, candidates, deadline), next.isOver::countDown);
        round = next;
        return next;
    }

    private synchronized List<Candidate> candidates(long now) {
        boolean isWorking = current != null && current.isUsable();
        if (current != null && !isWorking) choice.failed(current.address, now);
        List<String> order = choice.order(now);
        List<Candidate> candidates = new ArrayList<>();
        if (isWorking) candidates.add(new Candidate(current.address, current));
        // Nodes of the same cluster come first, unless they have failed. One that sent the client away still works.
        for (String node : order) {
            boolean isFirst = current != null && (current.wasSentAway || !choice.hasFailed(node, now));
            if (isFirst) candidates.add(new Candidate(node, current));
        }
        if (!isWorking) order.forEach(node -> candidates.add(new Candidate(node, null)));
        return candidates;
    }

    /** Tries the nodes until one answers. */
    private void dial(Round round, List<Candidate> candidates, long deadline) {
        StringBuilder reasons = new StringBuilder("no node answers");
        boolean areStrangers = true;
        Identity identity = files.reload();
        while (!candidates.isEmpty()) {
            Candidate candidate = candidates.remove(0);
            String node = candidate.node;
            // The nodes after this one keep half of the time.
            long half = Math.max((deadline - System.nanoTime()) / 2, 1_000_000_000L);
            boolean isLast = candidates.stream().allMatch(other -> other.node.equals(node));
            String reason;
            boolean isStranger = false;
            try {
                Connection connection = connect(node, identity, isLast ? Long.MAX_VALUE : half, candidate.like);
                if (connection == null) continue;
                Connection old = publish(round, connection, "the certificate files have changed");
                lastFailure = null;
                if (connection.welcome().isImpaired()) move(connection, Move.IMPAIRED, choice.order(System.nanoTime()));
                report(old, connection);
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
            candidates.removeIf(other -> other.node.equals(node));
            areStrangers &= isStranger;
            lastFailure = node + ": " + reason;
            reasons.append("; ").append(lastFailure);
        }
        round.reasons = reasons + files.fault();
        // Whose certificate is no node's today, will have none in a second.
        if (areStrangers) round.refusal = KhoException.unavailable(round.reasons);
    }

    /** Null for a node of another cluster than that of {@code like}: an old site may not be fenced yet. */
    private Connection connect(String node, Identity identity, long nanosMax, Connection like)
            throws IOException, Malformed {
        Connection connection;
        try {
            connection = dialler.dial(node, identity, nanosMax, this::watch);
        } catch (IOException | Malformed | KhoException e) {
            choice.failed(node, System.nanoTime());
            throw e;
        }
        if (like == null || Arrays.equals(like.welcome().clusterId(), connection.welcome().clusterId())) return connection;
        connection.end("it belongs to another cluster");
        return null;
    }

    /** Tries these nodes on a thread, and moves to the first that is well. */
    private synchronized void move(Connection old, Move why, List<String> nodes) {
        if (isSearching && why == Move.SILENT || nodes.isEmpty()) return;
        Threads.start("kho-connect", () -> search(old, why, nodes), () -> endSearch(why));
        if (why == Move.SILENT) isSearching = true;
    }

    private void search(Connection old, Move why, List<String> nodes) {
        for (String node : nodes) {
            if (node.equals(old.address) || !isWanted(old, why)) continue;
            try {
                Connection found = connect(node, files.reload(), Long.MAX_VALUE, old);
                if (found == null) continue;
                if (!found.welcome().isImpaired() && replace(old, found, why)) {
                    report(old, found);
                    return;
                }
                found.end("the client stays at its node");
            } catch (IOException | Malformed | KhoException e) {
                // The client has a connection, so no call needs the reason.
            }
        }
    }

    private synchronized void endSearch(Move why) {
        if (why == Move.SILENT) isSearching = false;
    }

    private synchronized boolean isWanted(Connection old, Move why) {
        return current == old && old.isUsable() && round.isOver.getCount() == 0 && (why != Move.SILENT || old.isSilent);
    }

    private synchronized boolean replace(Connection old, Connection found, Move why) {
        if (!isWanted(old, why)) return false;
        Round next = new Round();
        publish(next, found, why.reason);
        round = next;
        if (why != Move.NOT_PREFERRED) choice.failed(old.address, System.nanoTime());
        if (why == Move.SILENT) {
            choice.leftSilentNode(System.nanoTime());
            old.end("the node stopped answering");
        }
        return true;
    }

    /** Makes it the current connection. Returns the previous one, if any, which is retired for this reason. */
    private synchronized Connection publish(Round round, Connection connection, String reason) {
        choice.learn(connection.welcome().queryNodes());
        if (isClosed) connection.end("the client was closed");
        Connection old = current;
        current = connection;
        if (old != null) old.retire(reason);
        round.connection = connection;
        round.isOver.countDown();
        return old;
    }

    /** Logs a change of node. No lock is held and no call waits, since a log handler may be slow. */
    private static void report(Connection old, Connection next) {
        if (old == null || old.address.equals(next.address)) return;
        LOG.log(System.Logger.Level.INFO,
                "changed from node " + old.address + " to " + next.address + ": " + old.leftBecause);
    }

    /** Whether another node is worth trying when this one cannot answer. */
    boolean mayLeave(Connection connection) {
        return choice.mayLeave(connection.address, connection.openedAt, System.nanoTime());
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
        if (watch == null) watch = Threads.start("kho-watch", this::keepWatch, this::endWatch);
    }

    /** A watch that has died ends its connections. The next connection starts another. */
    private synchronized void endWatch() {
        if (watch != Thread.currentThread()) return;
        for (Connection connection : all) connection.end(Threads.FAILED);
        watch = null;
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
            if (isOutdated && round.isOver.getCount() == 0) begin(System.nanoTime() + 2 * RELOAD_NANOS);
        }
    }

    /** Every few minutes, tries the nodes that were given before the one in use. */
    void returnToPreferredNode(long now) {
        Connection old = current;
        if (old != null) move(old, Move.NOT_PREFERRED, choice.takePreferred(old.address, now));
    }

    private void keepWatch() {
        long reloaded = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(Math.min(silenceNanos, NodeChoice.FIRST_OVERDUE_NANOS) / 4);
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
            for (Connection connection : open) {
                if (connection.tick(now, choice.overdueNanos(now))) move(connection, Move.SILENT, choice.order(now));
            }
            if (now - reloaded >= RELOAD_NANOS) {
                reloaded = now;
                replaceOutdated();
                returnToPreferredNode(now);
            }
        }
    }
}
