package vn.kho;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One call of {@link Caller#changes}. All its attempts ask from the same position, and share the wait. */
final class Watching {
    private final Caller caller;
    private final byte[] position;
    private final Watch watch;
    /** By {@link System#nanoTime}. */
    private final long waitEnd;
    private final Attempt attempt;

    /** {@code caller} has no max age: a stale description could be older than the answer. */
    Watching(Caller caller, byte[] position, Duration wait, Duration deadline, Watch watch) {
        if (wait.isNegative() || wait.compareTo(Duration.ofMillis(Limits.WATCH_WAIT_MILLIS)) > 0) {
            throw KhoException.invalid("a wait is 0 to 25 s: call again to wait longer");
        }
        if (position != null && position.length > Limits.POSITION_BYTES) throw KhoException.noPosition();
        this.caller = caller;
        this.position = position == null ? Bytes.NONE : position;
        this.watch = watch;
        waitEnd = System.nanoTime() + wait.toNanos();
        attempt = new Attempt(deadline.plus(wait));
    }

    Changes answer(String code) {
        return new Reading(caller, code, watch.fields, attempt).ask(this::ask);
    }

    private Reading.Reply<Changes> ask(Dataset seen, int[] numbers) throws Malformed {
        Requests.Body body = handle -> Requests.watch(caller.context, seen.number(), numbers, watch.prefix,
                watch.isFromNow, millisLeft(), watch.rows, position).of(handle);
        Answers.Changed answer = Answers.Changed.read(
                caller.core.requester.call(Opcode.WATCH, Opcode.CHANGES, caller.token, attempt, body));
        Answers.Info info = answer.info();
        List<Changes.Row> rows = new ArrayList<>(answer.rows().size());
        for (Answers.Row row : answer.rows()) {
            KhoRecord record =
                    row.record() == null ? null : new KhoRecord(row.key(), row.record(), seen, numbers, info.disclosure());
            rows.add(new Changes.Row(new String(row.key(), StandardCharsets.UTF_8), Optional.ofNullable(record)));
        }
        Changes changes = new Changes(answer.begins(), rows, answer.isWhole(), answer.position(), info.appliedIndex());
        // A pause, a term or a lost history changes the fields without another policy index.
        return new Reading.Reply<>(changes, answer.begins() ? Reading.UNKNOWN_POLICY : info.policyIndex());
    }

    private int millisLeft() {
        return (int) ((Math.max(0, waitEnd - System.nanoTime()) + 999_999) / 1_000_000);
    }
}
