package vn.kho;

import java.util.List;

/**
 * Which records to scan or count, and which of their fields. Each method gives a new query:
 * {@code Query.all().where("district = '220'").fields("name").limit(100)}.
 */
public final class Query {
    private static final Query ALL = new Query("", "", null, "", "", null, 0);

    private final String prefix;
    private final String from;
    private final String to;
    private final String condition;
    /** Empty: by key. */
    final String order;
    final List<String> fields;
    final long limit;

    private Query(String prefix, String from, String to, String condition, String order, List<String> fields,
            long limit) {
        this.prefix = prefix;
        this.from = from;
        this.to = to;
        this.condition = condition;
        this.order = order;
        this.fields = fields;
        this.limit = limit;
    }

    /** Every record that the caller may see. */
    public static Query all() {
        return ALL;
    }

    /** Records of which this holds, written as in SQL's WHERE: docs/internals/protocol.md, section 10. */
    public Query where(String condition) {
        return new Query(prefix, from, to, condition, order, fields, limit);
    }

    /**
     * A value in quotation marks for {@link #where}, so that what somebody typed stays a value:
     * {@code where("name = " + Query.quote(typed))}.
     */
    public static String quote(String value) {
        return "'" + value.replace("'", "''") + "'";
    }

    /** Keys that begin so. */
    public Query prefix(String prefix) {
        return new Query(prefix, from, to, condition, order, fields, limit);
    }

    /** Keys from this one on, in the order of their bytes. */
    public Query from(String key) {
        return new Query(prefix, key, to, condition, order, fields, limit);
    }

    /** Keys before this one. */
    public Query to(String key) {
        return new Query(prefix, from, key, condition, order, fields, limit);
    }

    /**
     * A scan by one column in place of the key, as {@code licence_date DESC} or {@code vi(owner)} for the Vietnamese
     * alphabet. Over 100,000 records need an index (error 3009): see {@link Dataset#orders}. Null is lowest, and
     * records that withhold the field come last.
     */
    public Query order(String column) {
        return new Query(prefix, from, to, condition, column(column), fields, limit);
    }

    /** Only these fields; none: whether there is a record. Without this, every field that the caller may see. */
    public Query fields(String... names) {
        return new Query(prefix, from, to, condition, order, List.of(names), limit);
    }

    /** So many records at most. */
    public Query limit(long records) {
        if (records < 1 || records > 0xFFFF_FFFFL) throw KhoException.invalid("a limit is 1 to 4,294,967,295, not " + records);
        return new Query(prefix, from, to, condition, order, fields, records);
    }

    Requests.Selection selection() {
        String filter = Bytes.normal(condition);
        if (Bytes.utf8(filter).length > Limits.FILTER_BYTES) throw KhoException.invalid("a condition has at most 8,192 bytes");
        return new Requests.Selection(bound(prefix), bound(from), to == null ? null : bound(to), filter);
    }

    /** The text of an order or a group. */
    static String column(String text) {
        if (Bytes.utf8(text).length > Limits.NAME_BYTES) throw KhoException.invalid("an order or a group has at most 200 bytes");
        return text;
    }

    private static byte[] bound(String key) {
        return key.isEmpty() ? Bytes.NONE : Bytes.key(key);
    }
}
