package vn.kho;

import java.util.Arrays;

/** A record as a node sends it: a header of 32 bytes, a table of fields, and their contents. */
final class WireRecord {
    private static final int HEADER_BYTES = 32;

    /** The caller's rights do not show every field of every record; then time and schema version are 0. */
    final boolean isFiltered;
    final long schemaVersion;
    /** The log index of the last change; if the record is filtered, an opaque version or 0. */
    final long version;
    final long timeMillis;
    /** Ascending. */
    final int[] fields;
    /** By the places of {@link #fields}: a value, null, or {@link Value.Hidden}. */
    final Object[] values;
    /** Likewise; null for a withheld value, which does not tell its kind. */
    final Kind[] kinds;

    /** Reads the record of this key, and compares its checksum, which binds it to the key. */
    WireRecord(byte[] bytes, byte[] key) throws Malformed {
        Input in = new Input(bytes);
        if (in.u8() != 1) throw Malformed.body("a record of an unknown format");
        isFiltered = (in.u8() & 1) != 0;
        int count = in.u16();
        schemaVersion = in.u32();
        version = in.i64();
        timeMillis = in.i64();
        int crc = in.i32();
        long content = in.u32();
        if (bytes.length != HEADER_BYTES + 8L * count + content) throw Malformed.body("a record of a wrong length");
        byte[] unsigned = bytes.clone();
        Arrays.fill(unsigned, 24, 28, (byte) 0);
        if (Bytes.crc32c(key, unsigned) != crc) throw Malformed.body("a record that does not fit its checksum");
        fields = new int[count];
        values = new Object[count];
        kinds = new Kind[count];
        Input contents = new Input(bytes, HEADER_BYTES + 8 * count, bytes.length);
        for (int i = 0; i < count; i++) {
            fields[i] = in.u16();
            if (i > 0 && fields[i] <= fields[i - 1]) throw Malformed.body("a record whose fields are out of order");
            int kind = in.u8();
            in.u8();
            int length = in.i32();
            if (length != -2 || kind != 0) kinds[i] = Kind.of(kind);
            values[i] = switch (length) {
                case -1 -> null;
                case -2 -> Value.Hidden.WITHHELD;
                case -3 -> Value.Hidden.MASKED;
                default -> {
                    if (length < 0) throw Malformed.body("a value of an unknown state");
                    yield Value.read(kinds[i], contents, length);
                }
            };
        }
        if (!contents.isAtEnd()) throw Malformed.body("a record with more content than its fields have");
    }
}
