package vn.kho;

/** Kinds of frames, but for those of administration. Answers have the highest bit. */
enum Opcode {
    HELLO(0x01), BIND(0x02), PING(0x03), CANCEL(0x04), OPEN_SESSION(0x05), DESCRIBE(0x06),
    GET(0x10), MULTIGET(0x11), SCAN(0x12), SCAN_CREDIT(0x13), COUNT(0x14), MATCH(0x15),
    PUT(0x20), UPDATE(0x21), DELETE(0x22), BATCH(0x23), WATCH(0x30), STEWARD(0x41),
    WELCOME(0x81), BOUND(0x82), PONG(0x83), SESSION(0x85), DESCRIPTION(0x86),
    RECORD(0x90), RECORDS(0x91), SCAN_BATCH(0x92), COUNTED(0x94), MATCHED(0x95), WRITTEN(0xA0), CHANGES(0xB0),
    STEWARD_REPLY(0xC1), GOAWAY(0xE0), ERROR(0xFF);

    private static final Opcode[] BY_NUMBER = new Opcode[256];

    static {
        for (Opcode opcode : values()) BY_NUMBER[opcode.number] = opcode;
    }

    final int number;

    Opcode(int number) {
        this.number = number;
    }

    /** Null if this client does not know it. */
    static Opcode of(int number) {
        return BY_NUMBER[number];
    }

    boolean isAnswer() {
        return number >= 0x80;
    }
}
