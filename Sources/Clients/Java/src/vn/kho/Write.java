package vn.kho;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A change of one record, for {@link Caller#write}.
 *
 * <p>Values are of the types that {@link Kind} names, or texts of them: {@code "2026-12-31"}, {@code "12.50"}.
 */
public final class Write {
    enum Type { PUT, UPDATE, DELETE, ERASE }

    enum Condition { NONE, ABSENT, PRESENT, MODIFIED_AT }

    final Type type;
    final String dataset;
    final byte[] key;
    final Map<String, ?> fields;
    final Condition condition;
    final long index;

    private Write(Type type, String dataset, byte[] key, Map<String, ?> fields, Condition condition, long index) {
        this.type = type;
        this.dataset = dataset;
        this.key = key;
        this.fields = fields;
        this.condition = condition;
        this.index = index;
    }

    private static Write of(Type type, String dataset, String key, Map<String, ?> fields) {
        Map<String, ?> copy = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        return new Write(type, dataset, Bytes.key(key), copy, Condition.NONE, 0);
    }

    /** Replaces the whole record, or makes it. A field that is not given is null. */
    public static Write put(String dataset, String key, Map<String, ?> fields) {
        return of(Type.PUT, dataset, key, fields);
    }

    /** Sets the given fields of an existing record. */
    public static Write update(String dataset, String key, Map<String, ?> fields) {
        return of(Type.UPDATE, dataset, key, fields);
    }

    /** Removes the record. None there is no error. */
    public static Write delete(String dataset, String key) {
        return of(Type.DELETE, dataset, key, Map.of());
    }

    /**
     * Removes the record so that no restoration from the archive and no undo brings it back. It needs the dataset's
     * owner; otherwise nothing is deleted. None there is no error: {@link #ifPresent} notices a wrong key.
     * The archive has the erasure once {@link Caller#awaitArchive(String, long)} returns true.
     */
    public static Write erase(String dataset, String key) {
        return of(Type.ERASE, dataset, key, Map.of());
    }

    /** Only if there is no such record. */
    public Write ifAbsent() {
        return new Write(type, dataset, key, fields, Condition.ABSENT, 0);
    }

    /** Only if there is such a record. */
    public Write ifPresent() {
        return new Write(type, dataset, key, fields, Condition.PRESENT, 0);
    }

    /** Only if the record was not changed since it was read: it still has this {@link KhoRecord#version}. */
    public Write ifModifiedAt(long index) {
        if (index <= 0) {
            throw KhoException.invalid("no record was modified at " + index + "; a record has a version only for a"
                    + " caller that sees everything, or may read and write all of its fields");
        }
        return new Write(type, dataset, key, fields, Condition.MODIFIED_AT, index);
    }

    Opcode opcode() {
        return switch (type) {
            case PUT -> Opcode.PUT;
            case UPDATE -> Opcode.UPDATE;
            case DELETE, ERASE -> Opcode.DELETE;
        };
    }

    /** With the numbers of this dataset's fields. */
    Requests.Operation operation(Dataset seen) {
        Output out = new Output(64);
        out.u16(fields.size());
        fields.forEach((name, value) -> Value.write(seen.known(name), value, out));
        return new Requests.Operation(type.ordinal() + 1, seen.number(), key, condition, index, out.toArray());
    }
}
