package vn.kho;

/** The bounds of KHO/1 that a client keeps, with their units. */
final class Limits {
    static final int FRAME_HEADER_BYTES = 16;
    /** Bytes of a frame, header included. */
    static final int FRAME_BYTES = 8 << 20;
    /** Bytes of a frame, header included, before the node has greeted. */
    static final int GREETING_FRAME_BYTES = 4_096;
    static final int KEY_BYTES = 507;
    static final int RECORD_BYTES = 1 << 20;
    /** The largest number of a field, and so how many a dataset has. */
    static final int FIELDS = 255;
    static final int LIST_ELEMENTS = 4_096;
    static final int FILTER_BYTES = 8_192;
    /** Bytes of a purpose, a case or an end user's name. */
    static final int CONTEXT_BYTES = 200;
    /** Bytes of a code or a name. */
    static final int NAME_BYTES = 200;
    /** Bytes of a token that says who asks. */
    static final int TOKEN_BYTES = 8_192;
    /** Bytes of one value in a question. */
    static final int MATCH_VALUE_BYTES = 1_000;
    static final int MULTIGET_KEYS = 1_024;
    static final int BATCH_OPERATIONS = 4_096;
    static final int WATCH_ROWS = 4_096;
    static final int WATCH_WAIT_MILLIS = 25_000;
    /** Bytes of the longest position that a node reads. */
    static final int POSITION_BYTES = 1_024;
    static final int REQUESTS_IN_FLIGHT = 4_096;
    /** Query nodes that a client keeps in mind beside those it was given; a cluster has no more members. */
    static final int LEARNED_NODES = 64;
    /** Descriptions of datasets, and sessions of principals, that a client keeps. */
    static final int KEPT_DESCRIPTIONS = 4_096;
    static final int KEPT_SESSIONS = 4_096;
    /** Host names whose last good addresses a client keeps; far more than it is given and learns. */
    static final int KEPT_NAMES = 1_024;

    private Limits() {}
}
