package vn.kho;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What all callers of a client share: the connection, descriptions of datasets, and sessions of writes. */
final class Core {
    /** A dataset as a system sees it, and the policy index as of which it does. */
    record Known(Dataset dataset, long policy, List<Answers.PausedField> paused, boolean hasPause) {
        /** Throws PAUSED if one of these fields is paused, since an answer would show it as null. Null names none. */
        void refusePaused(int[] numbers) {
            if (numbers == null) return;
            for (Answers.PausedField each : paused) {
                boolean isAsked = Arrays.binarySearch(numbers, each.field().number()) >= 0;
                if (isAsked && dataset.field(each.field().name()) == null) throw KhoException.paused(each.until());
            }
        }

        /** The dataset with its paused fields. A request may name them, so that the node refuses it and logs that. */
        Dataset withPaused() {
            if (paused.isEmpty()) return dataset;
            List<Field> fields = new ArrayList<>(dataset.fields());
            for (Answers.PausedField each : paused) fields.add(each.field());
            return new Dataset(dataset.number(), dataset.code(), dataset.name(), dataset.owner(), dataset.keyName(),
                    dataset.sharing(), dataset.actions(), dataset.schemaVersion(), fields);
        }
    }

    final Settings settings;
    final Connector connector;
    final Requester requester;
    /** By systems and datasets. */
    private final Kept<Known> known = new Kept<>(Limits.KEPT_DESCRIPTIONS);
    /** By systems: a session belongs to one, whichever token names it. */
    private final Kept<WriteSession> sessions = new Kept<>(Limits.KEPT_SESSIONS);

    Core(Settings settings) {
        this.settings = settings;
        connector = new Connector(settings);
        requester = new Requester(connector);
    }

    WriteSession session(String principal) {
        return sessions.get(principal, () -> new WriteSession(requester));
    }

    /** The dataset as it was described last; described now if it was not yet. */
    Known known(String token, Context context, String code, Attempt attempt) {
        Known last = known.get(requester.principal(token, attempt) + "\n" + code);
        return last != null ? last : describe(token, context, code, attempt, null);
    }

    Answers.Description describe(String token, Context context, String code, long after, Attempt attempt) {
        return describe(token, Requests.describe(context, code, after, null), attempt);
    }

    private Answers.Description describe(String token, Requests.Body body, Attempt attempt) {
        try {
            return Answers.Description.read(requester.call(Opcode.DESCRIBE, Opcode.DESCRIPTION, token, attempt, body));
        } catch (Malformed e) {
            throw attempt.verdict(KhoException.broken(e.getMessage()));
        }
    }

    /**
     * Asks what the dataset looks like now, after this refusal or null. Throws {@link KhoException.Denied} if the caller
     * sees nothing of it.
     */
    Known describe(String token, Context context, String code, Attempt attempt, KhoException refusal) {
        String missing = refusal == null ? null : refusal.missingField(code);
        Answers.Description answer = describe(token, Requests.describe(context, code, 0, missing), attempt);
        if (answer.lapse() != null) {
            String why = "the caller's agreement for dataset " + code + " " + answer.lapse();
            throw attempt.verdict(KhoException.denied(why));
        }
        if (answer.datasets().isEmpty()) {
            throw attempt.verdict(KhoException.denied("there is no dataset " + code
                    + ", or the caller sees nothing of it; describe() lists the datasets that it sees"));
        }
        Known described =
                new Known(answer.datasets().get(0), answer.info().policyIndex(), answer.paused(), answer.hasPause());
        known.put(requester.principal(token, attempt) + "\n" + code, described);
        return described;
    }
}
