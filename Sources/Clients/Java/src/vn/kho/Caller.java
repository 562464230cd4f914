package vn.kho;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks and writes for one system. Calls block until they are answered, at most for the deadline; any number of threads may
 * make them at a time. What fails throws a {@link KhoException}.
 *
 * <p>Datasets and fields are named as in the catalogue, keys and texts may be in any normalisation form of Unicode.
 */
public class Caller {
    final Core core;
    /** Empty: the system that the client's certificate names. */
    final String token;
    final Context context;
    private final Duration deadline;

    Caller(Core core, String token, Context context, Duration deadline) {
        this.core = core;
        this.token = token;
        this.context = context;
        this.deadline = deadline;
    }

    Attempt attempt() {
        return new Attempt(deadline);
    }

    // How to ask.

    /** The same caller, which says what its requests are for; the log keeps the first 200 bytes. */
    public Caller purpose(String purpose) {
        return with(new Context(context.maxAgeMillis(), purpose, context.caseNumber(), context.endUser()));
    }

    /** The same caller, which says for which case it asks; at most 200 bytes. */
    public Caller caseNumber(String number) {
        return with(new Context(context.maxAgeMillis(), context.purpose(), number, context.endUser()));
    }

    /** The same caller, which says for whom it asks; at most 200 bytes. */
    public Caller endUser(String name) {
        return with(new Context(context.maxAgeMillis(), context.purpose(), context.caseNumber(), name));
    }

    /** The same caller, for which records of open datasets may be so old. They are read even without a majority of nodes. */
    public Caller maxAge(Duration age) {
        long millis = age.toMillis();
        if (millis < 1 || millis > 0xFFFF_FFFFL) throw KhoException.invalid("a greatest age is 1 ms to 49 days");
        return with(new Context(millis, context.purpose(), context.caseNumber(), context.endUser()));
    }

    /** The same caller, whose calls end within this time; of a scan, each of its steps. */
    public Caller deadline(Duration deadline) {
        return new Caller(core, token, context, Kho.checked("a deadline", deadline));
    }

    private Caller with(Context context) {
        return new Caller(core, token, context, deadline);
    }

    /** Whom the cluster takes this caller for: {@code role/agency/system}. Connects if need be. */
    public String principal() {
        return core.requester.principal(token, attempt());
    }

    // Reading.

    /** The datasets of which this caller sees something. */
    public List<Dataset> describe() {
        Attempt attempt = attempt();
        List<Dataset> all = new ArrayList<>();
        while (true) {
            long after = all.isEmpty() ? 0 : all.get(all.size() - 1).number();
            Answers.Description part = core.describe(token, context, "", after, attempt);
            all.addAll(part.datasets());
            if (!part.hasMore() || part.datasets().isEmpty()) return all;
        }
    }

    /** The dataset of this code as this caller sees it; empty if there is none, or it sees nothing of it. */
    public Optional<Dataset> describe(String dataset) {
        return core.describe(token, context, dataset(dataset), 0, attempt()).datasets().stream().findFirst();
    }

    /** The record of this key with every field that this caller may see; empty if it may see no such record. */
    public Optional<KhoRecord> get(String dataset, String key) {
        return get(dataset, key, (List<String>) null);
    }

    /** The same with these fields only; without any, it says whether there is a record. */
    public Optional<KhoRecord> get(String dataset, String key, String... fields) {
        return get(dataset, key, List.of(fields));
    }

    private Optional<KhoRecord> get(String dataset, String key, List<String> names) {
        byte[] bytes = Bytes.key(key);
        Attempt attempt = attempt();
        return new Reading(this, dataset(dataset), names, attempt).ask((seen, numbers) -> {
            Answers.Found found = Answers.Found.read(core.requester.call(Opcode.GET, Opcode.RECORD, token, attempt,
                    Requests.get(context, seen.number(), numbers, bytes)));
            if (found.record() == null) return new Reading.Reply<>(Optional.empty(), found.info().policyIndex());
            KhoRecord record = new KhoRecord(bytes, found.record(), seen, numbers, found.info().disclosure());
            return new Reading.Reply<>(Optional.of(record), found.info().policyIndex());
        });
    }

    /**
     * The records of these keys, by their keys and in their order. Those that there are not, or that this caller may not
     * see, are left out. More than 1,024 keys, or large records, are read in several steps.
     */
    public Map<String, KhoRecord> getAll(String dataset, Collection<String> keys) {
        return getAll(dataset, keys, (List<String>) null);
    }

    /** The same with these fields only. */
    public Map<String, KhoRecord> getAll(String dataset, Collection<String> keys, String... fields) {
        return getAll(dataset, keys, List.of(fields));
    }

    private Map<String, KhoRecord> getAll(String dataset, Collection<String> keys, List<String> names) {
        List<String> left = new ArrayList<>(keys);
        List<byte[]> bytes = new ArrayList<>(left.size());
        for (String key : left) bytes.add(Bytes.key(key));
        Map<String, KhoRecord> found = new LinkedHashMap<>();
        Attempt attempt = attempt();
        Reading reading = new Reading(this, dataset(dataset), names, attempt);
        for (int done = 0; done < left.size();) {
            List<byte[]> part = bytes.subList(done, Math.min(left.size(), done + Limits.MULTIGET_KEYS));
            List<KhoRecord> records = reading.ask((seen, numbers) -> getPart(seen, numbers, part, attempt));
            for (KhoRecord record : records) {
                if (record != null) found.put(left.get(done), record);
                done++;
            }
        }
        return found;
    }

    private Reading.Reply<List<KhoRecord>> getPart(Dataset seen, int[] fields, List<byte[]> keys, Attempt attempt)
            throws Malformed {
        Answers.AllFound answer = Answers.AllFound.read(core.requester.call(Opcode.MULTIGET, Opcode.RECORDS, token,
                attempt, Requests.multiGet(context, seen.number(), fields, keys)));
        int count = answer.records().size();
        if (count < 1 || count > keys.size()) throw Malformed.body(count + " records for " + keys.size() + " keys");
        List<KhoRecord> records = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            byte[] record = answer.records().get(i);
            long disclosure = answer.info().disclosure();
            records.add(record == null ? null : new KhoRecord(keys.get(i), record, seen, fields, disclosure));
        }
        return new Reading.Reply<>(records, answer.info().policyIndex());
    }

    /**
     * Whether the record has these values. A hidden or absent record gives false too. The caller needs the action
     * {@code match}, and gives exactly the fields of its agreement; the owner gives any. Texts are compared without
     * regard to case, spacing and the place of a tone mark. The answer is linearizable, whatever {@link #maxAge} says.
     */
    public boolean match(String dataset, String key, Map<String, ?> values) {
        return matchAnswer(dataset, key, values).isYes();
    }

    /** The same, with the id under which the disclosure log has the question. */
    public MatchAnswer matchAnswer(String dataset, String key, Map<String, ?> values) {
        byte[] bytes = Bytes.key(key);
        Map<String, String> texts = Value.texts(values);
        Caller newest = with(context.linearizable());
        Attempt attempt = attempt();
        return new Reading(newest, dataset(dataset), null, attempt).ask((seen, numbers) -> {
            Answers.Matched answer = Answers.Matched.read(core.requester.call(Opcode.MATCH, Opcode.MATCHED, token,
                    attempt, Requests.match(newest.context, seen.number(), bytes, texts)));
            // The node resolves the names, and would count a repeated no twice.
            return new Reading.Reply<>(new MatchAnswer(answer.isYes(), answer.info().disclosure()), Reading.ANY_POLICY);
        });
    }

    /**
     * The selected records in the order of their keys or of {@link Query#order}, read as they are asked for:
     *
     * <pre>{@code try (Scan records = caller.scan("ho-kinh-doanh", Query.all())) {
     *     for (KhoRecord record : records) …
     * }}</pre>
     */
    public Scan scan(String dataset, Query query) {
        return new Scan(this, dataset(dataset), query);
    }

    /** The number of the selected records that this caller may see. Fields, order and limit of the query do not count. */
    public long count(String dataset, Query query) {
        return new Counting(this, query, "").records(dataset(dataset));
    }

    /** The key under which {@link #countBy} has the records that withhold the field. */
    public static final Object WITHHELD = Value.Hidden.WITHHELD;

    /**
     * The same for each value of a field: a truth value, or a field with a code list that this caller sees. With the
     * right to scan, any string, int64 or date that is not personal will do too, up to 1,000 values. The map's keys are
     * {@code Boolean}, {@code String}, {@code Long} or {@code LocalDate}, and ascend; null, for records without a value,
     * is the first. Records that withhold the field come last, under the key {@link #WITHHELD}.
     */
    public Map<Object, Long> countBy(String dataset, String field, Query query) {
        if (field.isEmpty()) throw KhoException.invalid("name the field to count by");
        return new Counting(this, query, Query.column(field)).groups(dataset(dataset));
    }

    /**
     * What has changed for this caller since the position of the last answer. With null, or a position that is no longer
     * good, a new copy begins.
     *
     * <p>While there is nothing to tell the call waits, for at most 25 s; the deadline begins after that. Interrupting the
     * thread ends the wait, at the node too. The answer is linearizable, whatever {@link #maxAge} says.
     */
    public Changes changes(String dataset, byte[] position, Duration wait) {
        return changes(dataset, position, wait, Watch.all());
    }

    /** The same for some keys or fields, or from now on. */
    public Changes changes(String dataset, byte[] position, Duration wait, Watch watch) {
        return new Watching(with(context.linearizable()), position, wait, deadline, watch).answer(dataset(dataset));
    }

    private static String dataset(String code) {
        int bytes = Bytes.utf8(code).length;
        if (bytes == 0 || bytes > Limits.NAME_BYTES) throw KhoException.invalid("a dataset's code has 1 to 200 bytes");
        return code;
    }

    // Writing. Each write has a number in a session, so that the cluster applies it once, however often it is sent.

    /** Replaces the whole record, or makes it; a field that is not given is null. Returns the log index of the change. */
    public long put(String dataset, String key, Map<String, ?> fields) {
        return write(Write.put(dataset, key, fields));
    }

    /** Sets the given fields of an existing record. Returns the log index of the change. */
    public long update(String dataset, String key, Map<String, ?> fields) {
        return write(Write.update(dataset, key, fields));
    }

    /** Removes the record; none there is no error. Returns the log index of the change. */
    public long delete(String dataset, String key) {
        return write(Write.delete(dataset, key));
    }

    /** Removes the record for good, as {@link Write#erase} does. Returns the log index of the change. */
    public long erase(String dataset, String key) {
        return write(Write.erase(dataset, key));
    }

    /**
     * Waits up to 30 s until every node that archives has stored the erasure of this log index, and all earlier ones.
     * Returns false otherwise, as if no node archives, or one is silent or has the alarm ARCHIVE. A restoration may
     * then bring the record back. It is refused where an erasure would be.
     */
    public boolean awaitArchive(String dataset, long index) {
        return awaitArchive(dataset, index, Duration.ofSeconds(30));
    }

    /** As {@link #awaitArchive(String, long)}, for this time. */
    public boolean awaitArchive(String dataset, long index, Duration timeout) {
        return ArchiveWait.finish(this, dataset, index, timeout);
    }

    /** Makes 1 to 4,096 changes, all or none, of as many records. Returns their log index. */
    public long write(Write... writes) {
        return write(List.of(writes));
    }

    /** Makes 1 to 4,096 changes, all or none, of as many records. Returns their log index. */
    public long write(List<Write> writes) {
        if (writes.isEmpty() || writes.size() > Limits.BATCH_OPERATIONS) {
            throw KhoException.invalid("a batch has 1 to 4,096 changes, not " + writes.size());
        }
        for (Write write : writes) dataset(write.dataset);
        return new Writing(this, writes).finish();
    }
}
