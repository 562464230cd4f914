package vn.kho;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Asks the steward method {@code erasure} until no member's archive lacks an entry. */
final class ArchiveWait {
    private static final long PAUSE_MILLIS = 200;
    private static final int DEPTH = 16;
    /** The first bytes of documents. */
    private static final int NULL = 0, FALSE = 1, TRUE = 2, INTEGER = 3, DOUBLE = 4, TEXT = 5, LIST = 6, OBJECT = 7;

    private enum State { STORED, AWAITED, NO_ARCHIVE }

    private ArchiveWait() {}

    static boolean finish(Caller caller, String dataset, long index, Duration timeout) {
        byte[] code = Bytes.utf8(dataset);
        Requests.Body body = handle -> new Output(64).u32(handle).string16("").string16("erasure").u8(OBJECT).u32(2)
                .string16("dataset").u8(TEXT).u32(code.length).raw(code).string16("members").u8(TRUE).toArray();
        long begun = System.nanoTime();
        try {
            while (true) {
                Input in = caller.core.requester.call(
                        Opcode.STEWARD, Opcode.STEWARD_REPLY, caller.token, caller.attempt(), body);
                State state = state(index, document(in, DEPTH));
                if (state != State.AWAITED) return state == State.STORED;
                if (Duration.ofNanos(System.nanoTime() - begun).compareTo(timeout) >= 0) return false;
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (Malformed e) {
            throw KhoException.broken(e.getMessage());
        } catch (InterruptedException e) {
            throw KhoException.interrupted();
        }
    }

    private static State state(long index, Object answer) throws Malformed {
        if (!(answer instanceof Map<?, ?> terms && terms.get("silent") instanceof List<?> silent
                && terms.get("members") instanceof List<?> members)) {
            throw Malformed.body("the terms of an erasure lack the members");
        }
        State state = State.NO_ARCHIVE;
        for (Object each : members) {
            if (!(each instanceof Map<?, ?> member) || member.get("archiveDays") == null) continue;
            // With the alarm, the stored index may be of another history.
            if (Boolean.TRUE.equals(member.get("cannotArchive"))) return State.AWAITED;
            if (!(member.get("archivedIndex") instanceof Long stored) || stored < index) return State.AWAITED;
            state = State.STORED;
        }
        // A silent member may have an archive.
        return silent.isEmpty() ? state : State.AWAITED;
    }

    private static Object document(Input in, int depth) throws Malformed {
        int tag = in.u8();
        if (tag == NULL) return null;
        if (tag == FALSE || tag == TRUE) return tag == TRUE;
        if (tag == INTEGER) return in.i64();
        if (tag == DOUBLE) return Double.longBitsToDouble(in.i64());
        if (tag == TEXT) return in.string(in.u32());
        if (tag > OBJECT || depth == 0) throw Malformed.body("not a document");
        List<Object> values = new ArrayList<>();
        Map<String, Object> members = new HashMap<>();
        for (int left = in.count(in.u32(), 1); left > 0; left--) {
            if (tag == LIST) values.add(document(in, depth - 1));
            else members.put(in.string16(), document(in, depth - 1));
        }
        return tag == LIST ? values : members;
    }
}
