package vn.kho;

/** What a caller says with each request, beside what it asks for: how old an answer may be, for whom it is and why. */
record Context(long maxAgeMillis, String purpose, String caseNumber, String endUser) {
    static final Context NONE = new Context(-1, "", "", "");

    Context {
        purpose = Bytes.shortened(purpose, Limits.CONTEXT_BYTES);
        for (String text : new String[] {caseNumber, endUser}) {
            if (Bytes.utf8(text).length > Limits.CONTEXT_BYTES) {
                throw KhoException.invalid("case and end user have at most 200 bytes each");
            }
        }
    }

    /** The same without a max age. */
    Context linearizable() {
        return new Context(NONE.maxAgeMillis, purpose, caseNumber, endUser);
    }

    /**
     * Writes the preamble.
     *
     * @param fields the numbers of those that are asked for; null: every visible one
     */
    void write(Output out, int handle, long dataset, int[] fields) {
        int parts = (maxAgeMillis >= 0 ? 1 : 0) | (fields != null ? 2 : 0) | (purpose.isEmpty() ? 0 : 4)
                | (caseNumber.isEmpty() ? 0 : 8) | (endUser.isEmpty() ? 0 : 16);
        out.u32(handle).u32((int) dataset).u8(parts);
        if (maxAgeMillis >= 0) out.u32((int) maxAgeMillis);
        if (fields != null) {
            out.u16(fields.length);
            for (int field : fields) out.u16(field);
        }
        for (String text : new String[] {purpose, caseNumber, endUser}) if (!text.isEmpty()) out.string16(text);
    }
}
