package vn.kho;

import java.util.List;

/**
 * Which changes to follow. Each method gives a new value: {@code Watch.all().prefix("24").fields("name")}. A position
 * holds only for the prefix and the fields that it was given with.
 */
public final class Watch {
    private static final Watch ALL = new Watch(Bytes.NONE, null, false, 0);

    final byte[] prefix;
    final List<String> fields;
    final boolean isFromNow;
    /** 0 leaves it to the node. */
    final int rows;

    private Watch(byte[] prefix, List<String> fields, boolean isFromNow, int rows) {
        this.prefix = prefix;
        this.fields = fields;
        this.isFromNow = isFromNow;
        this.rows = rows;
    }

    /** Every record and field that the caller may see. */
    public static Watch all() {
        return ALL;
    }

    /** Keys that begin so. */
    public Watch prefix(String prefix) {
        return new Watch(prefix.isEmpty() ? Bytes.NONE : Bytes.key(prefix), fields, isFromNow, rows);
    }

    /** Only these fields; a change of any other is not told. */
    public Watch fields(String... names) {
        return new Watch(prefix, List.of(names), isFromNow, rows);
    }

    /** A new copy gets later changes only, instead of every record first. */
    public Watch fromNow() {
        return new Watch(prefix, fields, true, rows);
    }

    /** So many rows in an answer at most, up to 4,096. Without this, 512. */
    public Watch rows(int most) {
        if (most < 1 || most > Limits.WATCH_ROWS) throw KhoException.invalid("an answer has 1 to 4,096 rows, not " + most);
        return new Watch(prefix, fields, isFromNow, most);
    }
}
