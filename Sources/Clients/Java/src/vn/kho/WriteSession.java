package vn.kho;

import java.util.TreeSet;

/**
 * The session of a system's writes. It is opened when the first write needs it, and again when it has ended; numbers the
 * writes; and lets no more be under way than the cluster keeps answers for.
 */
final class WriteSession {
    /** A write's place, never used for another write. The number is boxed so that {@link #end} needs no memory. */
    record Ticket(long session, Long sequence) {}

    private final Requester requester;
    private long session;
    private boolean isOpening;
    private long answers;
    private long next;
    /** Numbers without an answer. */
    private final TreeSet<Long> underWay = new TreeSet<>();

    WriteSession(Requester requester) {
        this.requester = requester;
    }

    /** A number for a write; waits while as many are under way as may be, or while the session is opened. */
    Ticket begin(String token, Attempt attempt) {
        synchronized (this) {
            while (session == 0 ? isOpening : !underWay.isEmpty() && next - underWay.first() >= answers) {
                waitForChange(attempt);
            }
            if (session != 0) return ticket();
            isOpening = true;
        }
        Answers.Session opened = null;
        try {
            // A session that was opened and whose answer was lost idles, and ends by itself.
            Input answer = requester.call(Opcode.OPEN_SESSION, Opcode.SESSION, token, attempt, Requests.openSession());
            opened = Answers.Session.read(answer);
        } catch (Malformed e) {
            throw attempt.verdict(KhoException.broken(e.getMessage()));
        } finally {
            opened(opened);
        }
        return begin(token, attempt);
    }

    private void waitForChange(Attempt attempt) {
        long millis = (attempt.deadline() - System.nanoTime()) / 1_000_000;
        if (millis <= 0) throw attempt.verdict(KhoException.unavailable("too many writes are under way"));
        try {
            wait(millis);
        } catch (InterruptedException e) {
            throw attempt.verdict(KhoException.interrupted());
        }
    }

    private Ticket ticket() {
        Ticket ticket = new Ticket(session, next++);
        underWay.add(ticket.sequence);
        return ticket;
    }

    /** Null: it failed. Whoever waits tries for itself, since its deadline may be later. */
    private synchronized void opened(Answers.Session opened) {
        isOpening = false;
        if (opened != null) {
            session = opened.session();
            answers = Math.max(1, opened.answers());
            next = 1;
            underWay.clear();
        }
        notifyAll();
    }

    /** The write is answered, or given up. */
    synchronized void end(Ticket ticket) {
        if (ticket.session != session) return;
        underWay.remove(ticket.sequence);
        notifyAll();
    }

    /** The cluster has ended the session: the next write opens another. */
    synchronized void hasEnded(Ticket ticket) {
        if (ticket.session == session) session = 0;
        notifyAll();
    }
}
