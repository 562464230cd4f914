package vn.kho;

import java.util.Map;

/** The errors of KHO/1 by their numbers: names, and the HTTP status that a gateway answers with. */
final class ErrorNumbers {
    static final int BAD_CHECKSUM = 1002;
    static final int FRAME_TOO_LARGE = 1003;
    static final int UNSUPPORTED_VERSION = 1004;
    static final int UNSUPPORTED_FLAG = 1005;
    static final int UNKNOWN_OPCODE = 1006;
    static final int OUT_OF_ORDER = 1007;
    static final int BAD_BODY = 1008;
    static final int UNSUPPORTED = 1010;
    static final int UNAUTHENTICATED = 2001;
    static final int UNKNOWN_HANDLE = 2002;
    static final int DENIED = 2003;
    static final int NOT_FOUND = 2004;
    static final int CONFLICT = 3001;
    static final int SCHEMA_VIOLATION = 3002;
    static final int INVALID_TOKEN = 3004;
    static final int INVALID_REQUEST = 3005;
    static final int TOO_LARGE = 3006;
    static final int DUPLICATE = 3010;
    static final int CATALOGUE_CHANGED = 3011;
    static final int THROTTLED = 4001;
    static final int UNAVAILABLE = 5001;
    static final int OUTCOME_UNKNOWN = 5005;
    static final int LOW_SPACE = 5006;
    static final int SESSION_ENDED = 6001;
    static final int SEQUENCE_TOO_OLD = 6002;
    static final int CANCELLED = 9001;
    static final int INTERNAL = 9002;

    private record Entry(String name, int http) {}

    private static final Map<Integer, Entry> ENTRIES = Map.ofEntries(
            entry(1001, "BAD_FRAME", 400), entry(BAD_CHECKSUM, "BAD_CHECKSUM", 400),
            entry(FRAME_TOO_LARGE, "FRAME_TOO_LARGE", 413), entry(UNSUPPORTED_VERSION, "UNSUPPORTED_VERSION", 501),
            entry(UNSUPPORTED_FLAG, "UNSUPPORTED_FLAG", 400), entry(UNKNOWN_OPCODE, "UNKNOWN_OPCODE", 400),
            entry(OUT_OF_ORDER, "OUT_OF_ORDER", 400), entry(BAD_BODY, "BAD_BODY", 400),
            entry(1009, "STREAM_IN_USE", 400), entry(UNSUPPORTED, "UNSUPPORTED", 501), entry(1011, "TOO_SLOW", 400),
            entry(UNAUTHENTICATED, "UNAUTHENTICATED", 401), entry(UNKNOWN_HANDLE, "UNKNOWN_HANDLE", 401),
            entry(DENIED, "DENIED", 403), entry(NOT_FOUND, "NOT_FOUND", 404), entry(2005, "PAUSED", 403),
            entry(CONFLICT, "CONFLICT", 409),
            entry(SCHEMA_VIOLATION, "SCHEMA_VIOLATION", 400), entry(3003, "INVALID_CONDITION", 400),
            entry(INVALID_TOKEN, "INVALID_TOKEN", 400), entry(INVALID_REQUEST, "INVALID_REQUEST", 400),
            entry(TOO_LARGE, "TOO_LARGE", 413), entry(3007, "REFUSED", 400), entry(3008, "NO_CHANGES", 400),
            entry(3009, "NO_INDEX", 400), entry(DUPLICATE, "DUPLICATE", 409),
            entry(CATALOGUE_CHANGED, "CATALOGUE_CHANGED", 409), entry(3015, "CASE_REQUIRED", 400),
            entry(THROTTLED, "THROTTLED", 429), entry(4002, "LIMIT_REACHED", 429), entry(4004, "KEY_STOPPED", 429),
            entry(UNAVAILABLE, "UNAVAILABLE", 503), entry(5002, "STALE", 503), entry(5003, "GOING_AWAY", 503),
            entry(5004, "SHUTTING_DOWN", 503), entry(OUTCOME_UNKNOWN, "OUTCOME_UNKNOWN", 503),
            entry(LOW_SPACE, "LOW_SPACE", 503), entry(5007, "CLOSED", 503), entry(SESSION_ENDED, "SESSION_ENDED", 410),
            entry(SEQUENCE_TOO_OLD, "SEQUENCE_TOO_OLD", 410), entry(CANCELLED, "CANCELLED", 499),
            entry(INTERNAL, "INTERNAL", 500));

    /** By the class of an error that this client does not know: its status. */
    private static final int[] HTTP_OF_CLASS = {500, 400, 401, 403, 404, 409, 400, 413, 429, 503, 503, 410, 499, 500, 501};

    private static Map.Entry<Integer, Entry> entry(int number, String name, int http) {
        return Map.entry(number, new Entry(name, http));
    }

    private ErrorNumbers() {}

    /** As the protocol writes it; the number where this client does not know it. */
    static String name(int number) {
        Entry entry = ENTRIES.get(number);
        return entry == null ? Integer.toString(number) : entry.name;
    }

    static int http(int number, int errorClass) {
        Entry entry = ENTRIES.get(number);
        if (entry != null) return entry.http;
        return errorClass < HTTP_OF_CLASS.length ? HTTP_OF_CLASS[errorClass] : 500;
    }
}
