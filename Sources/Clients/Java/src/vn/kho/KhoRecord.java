package vn.kho;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A record as the caller may see it.
 *
 * <p>A field that the caller may never see is not in it. One that it may not see in this record is <em>withheld</em>: that
 * is not the same as null, which says that the record has no value there.
 */
public final class KhoRecord {
    private final String key;
    private final Dataset dataset;
    private final WireRecord record;
    private final long disclosure;
    /** By the names of the fields that were asked for: a value, null, or {@link Value.Hidden}. */
    private final Map<String, Object> fields = new LinkedHashMap<>();

    /**
     * @param asked the numbers of the fields that were asked for; null: all
     */
    KhoRecord(byte[] key, byte[] bytes, Dataset dataset, int[] asked, long disclosure) throws Malformed {
        this.disclosure = disclosure;
        this.key = new String(key, java.nio.charset.StandardCharsets.UTF_8);
        this.dataset = dataset;
        record = new WireRecord(bytes, key);
        for (Field field : dataset.fields()) {
            int place = Arrays.binarySearch(record.fields, field.number());
            boolean isAsked = asked == null || Arrays.stream(asked).anyMatch(number -> number == field.number());
            if (place >= 0) fields.put(field.name(), record.values[place]);
            else if (isAsked) fields.put(field.name(), field.isWriteOnly() ? Value.Hidden.WITHHELD : null);
        }
    }

    /** The record's key. */
    public String key() {
        return key;
    }

    /** What the dataset looked like to the caller. */
    public Dataset dataset() {
        return dataset;
    }

    /**
     * The log index of the record's last change, for {@link Write#ifModifiedAt}; 0 if the caller does not see every field.
     */
    public long index() {
        return record.isFiltered ? 0 : record.version;
    }

    /**
     * For {@link Write#ifModifiedAt}: {@link #index}, or else an opaque number if the caller has read the record by its
     * key, and may read and write all of its fields. Otherwise 0.
     */
    public long version() {
        return record.version;
    }

    /** The id under which the disclosure log has the answer that brought the record; 0 if that needed no line. */
    public long disclosure() {
        return disclosure;
    }

    /** When the record was last changed; null if the caller does not see every field. */
    public Instant changed() {
        return record.isFiltered ? null : Instant.ofEpochMilli(record.timeMillis);
    }

    /** Whether this field's value is not shown to the caller in this record. */
    public boolean isWithheld(String field) {
        return find(field) instanceof Value.Hidden;
    }

    /** The names of the fields whose values are not shown to the caller in this record. */
    public List<String> withheld() {
        List<String> names = new ArrayList<>();
        fields.forEach((name, value) -> {
            if (value instanceof Value.Hidden) names.add(name);
        });
        return names;
    }

    /**
     * The fields that are shown, with their values of the types that {@link Kind} names; null where there is none.
     * Asking the map for a withheld field throws, since null or a default would pass for its value.
     */
    public Map<String, Object> fields() {
        Map<String, Object> shown = new LinkedHashMap<>(fields) {
            @Override
            public Object get(Object field) {
                return getOrDefault(field, null);
            }

            @Override
            public Object getOrDefault(Object field, Object otherwise) {
                if (fields.get(field) instanceof Value.Hidden) return KhoRecord.this.get((String) field);
                return super.getOrDefault(field, otherwise);
            }
        };
        shown.values().removeIf(value -> value instanceof Value.Hidden);
        return Collections.unmodifiableMap(shown);
    }

    /**
     * A field's value; null if the record has none.
     *
     * @throws KhoException.Denied if it is withheld
     * @throws KhoException.Invalid if the caller sees no such field, or did not ask for it
     */
    public Object get(String field) {
        Object value = find(field);
        if (value instanceof Value.Hidden) {
            throw KhoException.denied("field " + field + " is withheld in this record: see isWithheld");
        }
        return value;
    }

    private Object find(String field) {
        String name = Bytes.normal(field);
        if (!fields.containsKey(name)) throw KhoException.noField(dataset.code(), field);
        return fields.get(name);
    }

    /** As {@link #get}, of a field that holds text. */
    public String text(String field) {
        return as(String.class, field);
    }

    /** As {@link #get}, of a field that holds whole numbers. */
    public Long integer(String field) {
        return as(Long.class, field);
    }

    /** As {@link #get}, of a field that holds decimals. */
    public BigDecimal decimal(String field) {
        return as(BigDecimal.class, field);
    }

    /** As {@link #get}, of a field that holds dates. */
    public LocalDate date(String field) {
        return as(LocalDate.class, field);
    }

    private <T> T as(Class<T> type, String field) {
        Object value = get(field);
        if (value == null || type.isInstance(value)) return type.cast(value);
        throw KhoException.invalid("field " + field + " holds " + value.getClass().getSimpleName() + ", not "
                + type.getSimpleName());
    }

    /**
     * The record as {@code {"key": "…", "fields": {…}, "withheld": […]}}. Decimals, dates and times are texts, bytes are
     * hexadecimal digits.
     */
    public String toJson() {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("key", key);
        members.put("fields", fields());
        members.put("withheld", withheld());
        return Json.write(new StringBuilder(), members).toString();
    }

    /** The dataset alone: keys and values may be personal, and texts of this kind end in logs. */
    @Override
    public String toString() {
        return "record of " + dataset.code();
    }
}
