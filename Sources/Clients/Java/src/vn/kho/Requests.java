package vn.kho;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The bodies of what a client sends. Those of requests depend on the handle, which belongs to a connection. */
final class Requests {
    /** Makes a request's body for the principal of this handle. */
    interface Body {
        byte[] of(int handle);
    }

    /** Bits 0 to 4 of the features of HELLO and WELCOME (protocol, section 8). The client needs them all. */
    static final long FEATURES = 0b11111;

    private Requests() {}

    static byte[] hello(long features, String client, String version) {
        Output out = new Output(64);
        out.raw(new byte[] {'K', 'H', 'O', '/'}).u8(1).u8(1).u64(features).u32(Limits.FRAME_BYTES);
        return out.string16(client).string16(version).toArray();
    }

    static byte[] bind(byte[] token) {
        return new Output(2 + token.length).bytes16(token).toArray();
    }

    static byte[] ping(long number) {
        return new Output(8).u64(number).toArray();
    }

    static Body openSession() {
        return handle -> new Output(4).u32(handle).toArray();
    }

    /**
     * Asks for the dataset of this code, or for all behind a number if it is empty. {@code missing}: the field for want
     * of which a call was refused, so that the node logs that; null for none.
     */
    static Body describe(Context context, String code, long after, String missing) {
        return handle -> {
            Output out = new Output(64);
            context.write(out, handle, 0, null);
            out.string16(code).u32((int) after);
            if (missing != null) {
                byte[] name = missing.getBytes(StandardCharsets.UTF_8);
                out.u8(0).u8(0).bytes16(Arrays.copyOf(name, Math.min(name.length, Limits.NAME_BYTES)));
            }
            return out.toArray();
        };
    }

    static Body get(Context context, long dataset, int[] fields, byte[] key) {
        return handle -> {
            Output out = new Output(64);
            context.write(out, handle, dataset, fields);
            return out.bytes16(key).toArray();
        };
    }

    static Body multiGet(Context context, long dataset, int[] fields, List<byte[]> keys) {
        return handle -> {
            Output out = new Output(32 * keys.size());
            context.write(out, handle, dataset, fields);
            out.u16(keys.size());
            for (byte[] key : keys) out.bytes16(key);
            return out.toArray();
        };
    }

    /** {@code texts}: values as text, by the names of their fields. */
    static Body match(Context context, long dataset, byte[] key, Map<String, String> texts) {
        return handle -> {
            Output out = new Output(128);
            context.write(out, handle, dataset, null);
            out.bytes16(key).u16(texts.size());
            texts.forEach((name, text) -> out.string16(name).string16(text));
            return out.toArray();
        };
    }

    static Body count(Context context, long dataset, Selection selection, byte[] token, String group) {
        return handle -> {
            Output out = new Output(128);
            context.write(out, handle, dataset, null);
            selection.write(out);
            out.bytes16(token);
            if (!group.isEmpty()) out.string16(group);
            return out.toArray();
        };
    }

    /** Which records a SCAN or a COUNT is about; {@code to} may be null: to the end. */
    record Selection(byte[] prefix, byte[] from, byte[] to, String filter) {
        void write(Output out) {
            out.bytes16(prefix).bytes16(from).bool(to != null);
            if (to != null) out.bytes16(to);
            out.string16(filter);
        }
    }

    static Body scan(Context context, long dataset, int[] fields, Selection selection, long limit, int batchRecords,
            int credit, byte[] token, String order) {
        return handle -> {
            Output out = new Output(128);
            context.write(out, handle, dataset, fields);
            selection.write(out);
            out.u32((int) limit).u16(batchRecords).u16(credit).bytes16(token);
            if (!order.isEmpty()) out.string16(order);
            return out.toArray();
        };
    }

    static Body watch(Context context, long dataset, int[] fields, byte[] prefix, boolean fromNow, int waitMillis, int rows,
            byte[] position) {
        return handle -> {
            Output out = new Output(64 + position.length);
            context.write(out, handle, dataset, fields);
            return out.bytes16(prefix).bool(fromNow).u16(waitMillis).u16(rows).bytes16(position).toArray();
        };
    }

    static byte[] scanCredit(int batches) {
        return new Output(2).u16(batches).toArray();
    }

    /** An operation with its dataset's number and its values as bytes, so that a retry sends the same. */
    record Operation(int kind, long dataset, byte[] key, Write.Condition condition, long index, byte[] fields) {
        void write(Output out) {
            out.u8(kind).u32((int) dataset).bytes16(key).u8(condition.ordinal());
            if (condition == Write.Condition.MODIFIED_AT) out.u64(index);
            out.raw(fields);
        }
    }

    /** {@code describedAt}: the policy index of the oldest description that gave the numbers; 0 for none. */
    static Body write(Context context, long session, long sequence, List<Operation> operations, long describedAt) {
        return handle -> {
            Output out = new Output(256);
            context.write(out, handle, 0, null);
            out.u64(session).u64(sequence).u16(operations.size());
            for (Operation operation : operations) operation.write(out);
            if (describedAt != 0) out.u64(describedAt);
            return out.toArray();
        };
    }
}
