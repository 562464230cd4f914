package vn.kho;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Which node a client tries next, and how soon it leaves a silent one: "Choosing a node" in the protocol. Times are those
 * of {@link System#nanoTime}.
 */
final class NodeChoice {
    static final long FIRST_OVERDUE_NANOS = 250_000_000L;
    /** For how long a failure or a move is remembered. */
    private static final long MEMORY_NANOS = 60_000_000_000L;
    private static final long RETURN_NANOS = 300_000_000_000L;
    private static final long STAY_NANOS = 500_000_000L;

    private final List<String> given;
    /** Those that were given, then those that nodes have named. */
    private List<String> all;
    private final Map<String, Long> failedUntil = new HashMap<>();
    private int moves;
    private long movedAt = System.nanoTime();
    private long returnAt = System.nanoTime();

    NodeChoice(List<String> given) {
        this.given = given;
        all = given;
    }

    synchronized void learn(List<String> named) {
        all = new ArrayList<>(given);
        for (String node : named) {
            if (!all.contains(node) && isAddress(node) && all.size() - given.size() < Limits.LEARNED_NODES) all.add(node);
        }
        failedUntil.keySet().retainAll(all);
    }

    private static boolean isAddress(String node) {
        try {
            Dialler.address(node);
            return true;
        } catch (KhoException e) {
            return false;
        }
    }

    /**
     * Whether to leave a node that cannot answer. If all others have failed too, as without a quorum, a new connection
     * is kept for a while: otherwise each waiting call would cost a handshake.
     */
    synchronized boolean mayLeave(String current, long openedAt, long now) {
        boolean hasStayed = now - openedAt >= STAY_NANOS;
        return all.stream().anyMatch(node -> !node.equals(current) && (hasStayed || !hasFailed(node, now)));
    }

    /** Those that have failed lately come last. */
    synchronized List<String> order(long now) {
        List<String> order = new ArrayList<>(all);
        order.sort(Comparator.comparing(node -> Math.max(0, failedUntil.getOrDefault(node, now) - now)));
        return order;
    }

    synchronized void failed(String node, long now) {
        failedUntil.put(node, now + MEMORY_NANOS);
        if (now - returnAt >= 0) returnAt = now + RETURN_NANOS;
    }

    synchronized boolean hasFailed(String node, long now) {
        return failedUntil.getOrDefault(node, now) - now > 0;
    }

    /** When an answer, and then a PONG, is overdue. It doubles with each move: the client's own link may be slow. */
    synchronized long overdueNanos(long now) {
        if (all.size() == 1) return Long.MAX_VALUE;
        return FIRST_OVERDUE_NANOS << (now - movedAt < MEMORY_NANOS ? Math.min(moves, 8) : 0);
    }

    synchronized void leftSilentNode(long now) {
        moves = now - movedAt < MEMORY_NANOS ? moves + 1 : 1;
        movedAt = now;
    }

    /** The nodes that were given before this one, if it is time to try them again. */
    synchronized List<String> takePreferred(String current, long now) {
        if (now - returnAt < 0) return List.of();
        returnAt = now + RETURN_NANOS;
        return given.stream().takeWhile(node -> !node.equals(current)).toList();
    }
}
