package vn.kho;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One call's write. It carries the policy index as of which its names became numbers. If the catalogue has changed
 * since, the node refuses it, and it is made again from the names, under a new sequence number.
 */
final class Writing {
    private final Core core;
    private final String token;
    private final Context context;
    private final Attempt attempt;
    private final List<Write> writes;
    /** By codes: the datasets of the writes. */
    private final Map<String, Core.Known> seen = new LinkedHashMap<>();

    Writing(Caller caller, List<Write> writes) {
        core = caller.core;
        token = caller.token;
        context = caller.context.linearizable();
        attempt = caller.attempt();
        this.writes = writes;
    }

    /** Returns the log index of the change. */
    long finish() {
        for (Write write : writes) {
            seen.computeIfAbsent(write.dataset, code -> core.known(token, context, code, attempt));
        }
        while (true) {
            try {
                return send();
            } catch (KhoException e) {
                // Only what is certain to have done nothing is made again.
                if (attempt.isUncertain()) throw attempt.verdict(e);
                boolean dependsOnNames = e instanceof KhoException.Denied || e instanceof KhoException.Invalid;
                if (e.number() == ErrorNumbers.CATALOGUE_CHANGED || endsSession(e)) {
                    attempt.pauseOrThrow(e, 0);
                    describeAgain(e);
                } else if (!dependsOnNames || !describeAgain(e)) {
                    throw named(e);
                }
            }
        }
    }

    /** Returns whether a dataset has changed. */
    private boolean describeAgain(KhoException refusal) {
        boolean hasChanged = false;
        for (Map.Entry<String, Core.Known> entry : seen.entrySet()) {
            Core.Known newest = core.describe(token, context, entry.getKey(), attempt, refusal);
            hasChanged |= !newest.dataset().isAlike(entry.setValue(newest).dataset());
        }
        return hasChanged;
    }

    /** The refusal with the name of the field that it is about. */
    private KhoException named(KhoException refusal) {
        Dataset dataset = seen.get(writes.get(Math.max(0, refusal.operation())).dataset).dataset();
        for (Field field : dataset.fields()) {
            if (field.number() == refusal.fieldNumber()) return refusal.naming(field.name());
        }
        return refusal;
    }

    private static boolean endsSession(KhoException e) {
        return e.number() == ErrorNumbers.SESSION_ENDED || e.number() == ErrorNumbers.SEQUENCE_TOO_OLD;
    }

    /** Writes by the descriptions that are at hand, under a new number. */
    private long send() {
        List<Requests.Operation> operations = new ArrayList<>(writes.size());
        for (Write write : writes) operations.add(write.operation(seen.get(write.dataset).withPaused()));
        long describedAt = Long.MAX_VALUE;
        for (Core.Known known : seen.values()) describedAt = Math.min(describedAt, known.policy());
        Opcode opcode = writes.size() > 1 ? Opcode.BATCH : writes.get(0).opcode();
        WriteSession session = core.session(core.requester.principal(token, attempt));
        WriteSession.Ticket ticket = session.begin(token, attempt);
        try {
            Answers.Written written = Answers.Written.read(core.requester.call(opcode, Opcode.WRITTEN, token, attempt,
                    Requests.write(context, ticket.session(), ticket.sequence(), operations, describedAt)));
            return written.index();
        } catch (Malformed e) {
            throw KhoException.outcomeUnknown(KhoException.broken(e.getMessage()));
        } catch (KhoException e) {
            if (endsSession(e)) session.hasEnded(ticket);
            throw e;
        } finally {
            session.end(ticket);
        }
    }
}
