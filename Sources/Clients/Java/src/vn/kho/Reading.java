package vn.kho;

import java.util.List;

/**
 * One call's reads of a dataset. An answer is never read by names that have moved, and a refusal is never reported by a
 * description that is out of date.
 */
final class Reading {
    /** An answer, and the policy index as of which it was made. */
    record Reply<A>(A value, long policy) {}

    /** The policy index of a reply after which the dataset is always described again. */
    static final long UNKNOWN_POLICY = -1;
    /** The policy index of a reply that holds under any description, and must not be asked for again. */
    static final long ANY_POLICY = -2;

    /** Asks for something of a dataset that looks so. {@code fields}: the wanted ones' numbers; null for all. */
    interface Asking<A> {
        Reply<A> ask(Dataset seen, int[] fields) throws Malformed;
    }

    private final Caller caller;
    private final String code;
    /** The wanted fields; null for all. */
    private final List<String> names;
    private final Attempt attempt;
    private Core.Known known;

    Reading(Caller caller, String code, List<String> names, Attempt attempt) {
        this.caller = caller;
        this.code = code;
        this.names = names;
        this.attempt = attempt;
        known = caller.core.known(caller.token, caller.context, code, attempt);
    }

    /** Asks with the description that is at hand, and again if rights or fields have changed since. */
    <A> A ask(Asking<A> asking) {
        while (true) {
            Reply<A> reply;
            try {
                int[] fields = known.withPaused().numbers(names);
                reply = asking.ask(known.dataset(), fields);
                known.refusePaused(fields);
            } catch (Malformed e) {
                throw KhoException.broken(e.getMessage());
            } catch (KhoException.Denied | KhoException.Invalid e) {
                if (hasChanged(e)) continue;
                throw e;
            }
            if (reply.policy == ANY_POLICY) return reply.value;
            // A pause begins and ends without another policy index.
            if ((reply.policy == known.policy() && !known.hasPause()) || !hasChanged(null)) return reply.value;
        }
    }

    /** Describes the dataset again, after this refusal or null. */
    private boolean hasChanged(KhoException refusal) {
        Dataset old = known.dataset();
        known = caller.core.describe(caller.token, caller.context, code, attempt, refusal);
        return !known.dataset().isAlike(old);
    }
}
