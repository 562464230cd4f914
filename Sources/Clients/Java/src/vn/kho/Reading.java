package vn.kho;

/**
 * One call's reads of a dataset. An answer is never read by names that have moved, and a refusal is never reported by a
 * description that is out of date.
 */
final class Reading {
    /** An answer, and the policy index as of which it was made. */
    record Reply<A>(A value, long policy) {}

    /** The policy index of a reply after which the dataset is always described again. */
    static final long UNKNOWN_POLICY = -1;

    /** Asks for something of a dataset that looks so. */
    interface Asking<A> {
        Reply<A> ask(Dataset seen) throws Malformed;
    }

    private final Caller caller;
    private final String code;
    private final Attempt attempt;
    private Core.Known known;

    Reading(Caller caller, String code, Attempt attempt) {
        this.caller = caller;
        this.code = code;
        this.attempt = attempt;
        known = caller.core.known(caller.token, caller.context, code, attempt);
    }

    /** Asks with the description that is at hand, and again if rights or fields have changed since. */
    <A> A ask(Asking<A> asking) {
        while (true) {
            Reply<A> reply;
            try {
                reply = asking.ask(known.dataset());
            } catch (Malformed e) {
                throw KhoException.broken(e.getMessage());
            } catch (KhoException.Denied | KhoException.Invalid e) {
                if (hasChanged()) continue;
                throw known.explained(e);
            }
            // A pause begins and ends without another policy index.
            if ((reply.policy == known.policy() && !known.hasPause()) || !hasChanged()) return reply.value;
        }
    }

    /** Describes the dataset again. */
    private boolean hasChanged() {
        Dataset old = known.dataset();
        known = caller.core.describe(caller.token, caller.context, code, attempt);
        return !known.dataset().isAlike(old);
    }
}
