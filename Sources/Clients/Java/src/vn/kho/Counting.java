package vn.kho;

import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** One call of {@link Caller#count} or {@link Caller#countBy}. It adds up the steps of the count. */
final class Counting {
    private static final Comparator<Object> BY_VALUE = Comparator.nullsFirst(Counting::compare);

    private final Caller caller;
    private final Requests.Selection selection;
    /** The name of the field to count by; empty for none. */
    private final String group;
    private final Attempt attempt;
    private long records;
    private final Map<Object, Long> sums = new HashMap<>();

    Counting(Caller caller, Query query, String group) {
        this.caller = caller;
        this.group = group;
        selection = query.selection();
        attempt = caller.attempt();
    }

    long records(String code) {
        return new Reading(caller, code, null, attempt).ask((seen, fields) -> ask(seen));
    }

    /** Ascending by value, null first. The records that a node has put in no group come last. */
    Map<Object, Long> groups(String code) {
        records(code);
        Map<Object, Long> sorted = new LinkedHashMap<>();
        sums.keySet().stream().sorted(BY_VALUE).forEach(value -> sorted.put(value, sums.get(value)));
        long rest = records - sums.values().stream().mapToLong(Long::longValue).sum();
        if (rest > 0) sorted.put(Caller.WITHHELD, rest);
        return Collections.unmodifiableMap(sorted);
    }

    private static int compare(Object a, Object b) {
        if (a instanceof Long first && b instanceof Long second) return first.compareTo(second);
        if (a instanceof LocalDate first && b instanceof LocalDate second) return first.compareTo(second);
        return Arrays.compareUnsigned(Bytes.utf8(a.toString()), Bytes.utf8(b.toString()));
    }

    private Reading.Reply<Long> ask(Dataset seen) throws Malformed {
        byte[] token = Bytes.NONE;
        while (true) {
            if (token.length == 0) {
                records = 0;
                sums.clear();
            }
            Answers.Counted step;
            try {
                step = step(seen, token);
            } catch (KhoException.Invalid e) {
                if (e.number() != ErrorNumbers.INVALID_TOKEN || token.length == 0) throw e.citing(selection.filter());
                // What the caller may see has changed.
                token = Bytes.NONE;
                continue;
            }
            records += step.records();
            for (Answers.Group each : step.groups()) sums.merge(each.value(), each.records(), Long::sum);
            token = step.token();
            if (token.length == 0) return new Reading.Reply<>(records, step.info().policyIndex());
            attempt.renew();
        }
    }

    private Answers.Counted step(Dataset seen, byte[] token) throws Malformed {
        boolean isGrouped = !group.isEmpty();
        Requests.Body body = Requests.count(caller.context, seen.number(), selection, token, group);
        return Answers.Counted.read(
                caller.core.requester.call(Opcode.COUNT, Opcode.COUNTED, caller.token, attempt, body), isGrouped);
    }
}
