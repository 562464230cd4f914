package vn.kho;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Values of fields: from and to the bytes of KHO/1, and from what a program has at hand. */
final class Value {
    /** Why a record shows no value, beside null, which says that it has none. */
    enum Hidden { WITHHELD, MASKED }

    private static final long FIRST_DAY = -719_162;
    private static final long LAST_DAY = 2_932_896;
    private static final long FIRST_MILLI = -62_135_596_800_000L;
    private static final long LAST_MILLI = 253_402_300_799_999L;

    private Value() {}

    static Object read(Kind kind, Input in, int length) throws Malformed {
        int end = in.position() + length;
        Object value = switch (kind) {
            case BOOL -> in.bool();
            case INT64 -> in.i64();
            case DOUBLE -> finite(Double.longBitsToDouble(in.i64()));
            case DECIMAL -> decimal(in.u8(), in.i64());
            case DATE -> LocalDate.ofEpochDay(within(in.i32(), FIRST_DAY, LAST_DAY));
            case TIMESTAMP -> Instant.ofEpochMilli(within(in.i64(), FIRST_MILLI, LAST_MILLI));
            case STRING -> in.string(length);
            case BYTES -> in.raw(length);
            case LIST -> list(in);
        };
        if (in.position() != end) throw Malformed.body("a value whose length does not fit its kind");
        return value;
    }

    private static Object finite(double value) throws Malformed {
        if (!Double.isFinite(value)) throw Malformed.body("a double that is not finite");
        return value;
    }

    private static Object decimal(int scale, long unscaled) throws Malformed {
        if (scale > 18) throw Malformed.body("a decimal of " + scale + " places");
        return BigDecimal.valueOf(unscaled, scale);
    }

    private static long within(long value, long first, long last) throws Malformed {
        if (value < first || value > last) throw Malformed.body("a time outside the years 1 to 9999");
        return value;
    }

    private static Object list(Input in) throws Malformed {
        int count = in.count(in.u16(), 2);
        List<String> texts = new ArrayList<>(count);
        for (int i = 0; i < count; i++) texts.add(in.string16());
        return List.copyOf(texts);
    }

    /** Writes a write's field: number, kind, length, content. */
    static void write(Field field, Object given, Output out) {
        out.u16(field.number());
        if (given == null) {
            out.u8(0).u32(-1);
            return;
        }
        byte[] content;
        try {
            content = content(field, given);
        } catch (ClassCastException | ArithmeticException | DateTimeException | IllegalArgumentException e) {
            throw KhoException.invalid("field " + field.name() + " takes " + takes(field) + ", not this "
                    + given.getClass().getSimpleName() + (e.getMessage() == null ? "" : " (" + reason(e) + ")"), e);
        }
        if (content.length > Limits.RECORD_BYTES) {
            throw KhoException.invalid("the value of field " + field.name() + " is larger than a record may be");
        }
        out.u8(field.kind().number()).u32(content.length).raw(content);
    }

    /** The values of a question as MATCH sends them. */
    static Map<String, String> texts(Map<String, ?> values) {
        if (values.isEmpty() || values.size() > Limits.FIELDS) {
            throw KhoException.invalid("a question has 1 to 255 values");
        }
        Map<String, String> texts = new LinkedHashMap<>();
        values.forEach((name, given) -> {
            String text;
            try {
                text = Bytes.normal(text(given));
            } catch (ClassCastException | ArithmeticException | IllegalArgumentException e) {
                throw KhoException.invalid("field " + name + " cannot be compared with this "
                        + given.getClass().getSimpleName() + " (" + reason(e) + ")");
            }
            if (Bytes.utf8(name).length > Limits.NAME_BYTES || Bytes.utf8(text).length > Limits.MATCH_VALUE_BYTES) {
                throw KhoException.invalid("a name has at most 200 bytes, and a value 1,000");
            }
            texts.put(name, text);
        });
        return texts;
    }

    /** The field's kind is unknown, so a number has no more places than it needs. */
    private static String text(Object given) {
        if (given == null) return "";
        if (given instanceof String || given instanceof Boolean || given instanceof LocalDate) return given.toString();
        if (given instanceof byte[] bytes) return HexFormat.of().formatHex(bytes);
        if (given instanceof Number) {
            BigDecimal shortest = decimal(given).stripTrailingZeros();
            if (Math.abs((long) shortest.scale()) > Limits.MATCH_VALUE_BYTES) throw new ArithmeticException();
            return shortest.toPlainString();
        }
        if (!(given instanceof List<?> list)) return Instant.ofEpochMilli(millis(given)).toString();
        for (Object element : list) {
            if (!(element instanceof String text) || text.contains("|")) throw new IllegalArgumentException();
        }
        return String.join("|", list.stream().map(String.class::cast).toList());
    }

    /** Without the value itself, which may be personal. */
    private static String reason(Exception e) {
        if (e instanceof ArithmeticException) return "it cannot be taken without loss";
        return e instanceof ClassCastException ? "another type" : "it is not written so";
    }

    private static String takes(Field field) {
        return switch (field.kind()) {
            case BOOL -> "a Boolean";
            case INT64 -> "a whole number of 64 bits";
            case DOUBLE -> "a finite number";
            case DECIMAL -> "a number with at most " + field.scale() + " places, or its text";
            case DATE -> "a LocalDate of the years 1 to 9999, or a text as 2026-12-31";
            case TIMESTAMP -> "an Instant in whole milliseconds, or a text as 2026-12-31T08:00:00Z";
            case STRING -> "a String";
            case BYTES -> "a byte[], or hexadecimal digits";
            case LIST -> "a List of at most 4,096 Strings of at most 65,535 bytes";
        };
    }

    private static byte[] content(Field field, Object given) {
        Output out = new Output(16);
        switch (field.kind()) {
            case BOOL -> out.bool((Boolean) given);
            case INT64 -> out.u64(whole(given));
            case DOUBLE -> out.u64(Double.doubleToRawLongBits(number(given)));
            case DECIMAL -> {
                BigDecimal value = exact(decimal(given), field.scale());
                out.u8(field.scale()).u64(value.unscaledValue().longValueExact());
            }
            case DATE -> out.u32((int) inRange(date(given).toEpochDay(), FIRST_DAY, LAST_DAY));
            case TIMESTAMP -> out.u64(inRange(millis(given), FIRST_MILLI, LAST_MILLI));
            case STRING -> out.raw(Bytes.utf8(Bytes.normal((String) given)));
            case BYTES -> out.raw(given instanceof String text ? HexFormat.of().parseHex(text) : (byte[]) given);
            case LIST -> {
                List<?> texts = (List<?>) given;
                if (texts.size() > Limits.LIST_ELEMENTS) throw new IllegalArgumentException();
                out.u16(texts.size());
                for (Object text : texts) out.string16(Bytes.normal((String) text));
            }
        }
        return out.toArray();
    }

    private static long whole(Object given) {
        if (given instanceof Long || given instanceof Integer || given instanceof Short || given instanceof Byte) {
            return ((Number) given).longValue();
        }
        return given instanceof BigInteger value ? value.longValueExact() : ((BigDecimal) given).longValueExact();
    }

    private static double number(Object given) {
        double value = ((Number) given).doubleValue();
        if (!Double.isFinite(value)) throw new IllegalArgumentException();
        return value;
    }

    private static BigDecimal decimal(Object given) {
        if (given instanceof BigDecimal value) return value;
        // A double's text has the places that its writer meant.
        if (given instanceof String || given instanceof Number) return new BigDecimal(given.toString());
        throw new ClassCastException();
    }

    /** The same number with so many places. Judges its size first: 1e999999999 has a billion digits. */
    private static BigDecimal exact(BigDecimal value, int scale) {
        BigDecimal shortest = value.stripTrailingZeros();
        if (shortest.scale() > scale || (long) shortest.precision() - shortest.scale() > 19) throw new ArithmeticException();
        return shortest.setScale(scale);
    }

    private static LocalDate date(Object given) {
        return given instanceof String text ? LocalDate.parse(text) : (LocalDate) given;
    }

    private static long millis(Object given) {
        Instant time = given instanceof String text ? OffsetDateTime.parse(text).toInstant()
                : given instanceof OffsetDateTime value ? value.toInstant()
                : given instanceof ZonedDateTime value ? value.toInstant() : (Instant) given;
        if (time.getNano() % 1_000_000 != 0) throw new ArithmeticException();
        return time.toEpochMilli();
    }

    private static long inRange(long value, long first, long last) {
        if (value < first || value > last) throw new IllegalArgumentException();
        return value;
    }
}
