package vn.kho;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The bodies of what a node answers. Each ignores bytes behind what it knows, which a newer node may have appended. */
final class Answers {
    private Answers() {}

    record Welcome(int version, long features, long frameBytes, long requestsInFlight, long handles, String node,
            String nodeVersion, String cluster, byte[] clusterId, long time, List<String> queryNodes,
            boolean isImpaired) {
        static Welcome read(Input in) throws Malformed {
            return new Welcome(in.u8(), in.i64(), in.u32(), in.u32(), in.u32(), in.string16(), in.string16(),
                    in.string16(), in.raw(16), in.i64(), addresses(in), !in.isAtEnd() && in.u8() == 1);
        }

        /** Throws for a node that lacks a feature, and would misread some requests. */
        void requireFeatures() {
            if ((features & Requests.FEATURES) == Requests.FEATURES) return;
            throw KhoException.unsupported("node " + node + " has version " + nodeVersion
                    + ", and this port lacks features: use a client port, or upgrade the cluster");
        }

        /** The body may end before them. */
        private static List<String> addresses(Input in) {
            List<String> all = new ArrayList<>();
            try {
                for (int left = in.isAtEnd() ? 0 : in.count(in.u16(), 2); left > 0; left--) all.add(in.string16());
                return all;
            } catch (Malformed e) {
                return List.of();
            }
        }
    }

    /** Who asks under a handle; {@code ends}: when the handle does, ms since 1970, 0 for never. */
    record Bound(int handle, String principal, long ends) {
        static Bound read(Input in) throws Malformed {
            int handle = in.i32();
            String principal = in.string16();
            long ends = 0;
            try {
                if (!in.isAtEnd()) ends = in.i64();
            } catch (Malformed e) {
                // Something else that a newer node appended.
            }
            return new Bound(handle, principal, ends);
        }
    }

    record Session(long session, long answers, long idleMillis) {
        static Session read(Input in) throws Malformed {
            return new Session(in.i64(), in.u32(), in.i64());
        }
    }

    /** How far the node had applied the log, and under which rights it answered. */
    record Info(long appliedIndex, long policyIndex, long stalenessMillis, long schemaVersion, long disclosure) {
        static Info read(Input in) throws Malformed {
            return new Info(in.i64(), in.i64(), in.u32(), in.u32(), in.i64());
        }
    }

    /** What a program needs of a dataset's summary. What it tells people is skipped. */
    private record Summary(boolean keepsChanges, List<String> orders, boolean hasPause) {
        static final Summary NONE = new Summary(false, List.of(), false);

        static Summary read(Input in) throws Malformed {
            in.skip(in.u16() + 33);
            for (int texts = in.bool() ? in.u8() + 6 : 0; texts > 0; texts--) in.skip(in.u16());
            boolean keepsChanges = !in.isAtEnd() && in.bool();
            List<String> orders = new ArrayList<>();
            for (int left = in.isAtEnd() ? 0 : in.u8(); left > 0; left--) orders.add(in.string16());
            // The person and the source.
            for (int texts = in.isAtEnd() ? 0 : 2; texts > 0; texts--) in.skip(in.u16());
            return new Summary(keepsChanges, orders, !in.isAtEnd());
        }
    }

    /** A field that only a pause keeps out of its dataset's description, and the pause's end. */
    record PausedField(long dataset, Field field, String until) {}

    /**
     * {@code hasPause}: for one of the datasets a pause is announced or in force. {@code lapse}: what became of the
     * caller's agreement for the dataset that it asked for, as the end of a sentence; null if the node does not say.
     */
    record Description(
            Info info, List<Dataset> datasets, boolean hasMore, List<PausedField> paused, boolean hasPause,
            String lapse) {
        private static final int PROBE = 64;
        private static final int MATCH = 128;
        private static final int EMPTY_LISTS_BYTES = 12;
        private static final Map<Integer, String> LAPSES =
                Map.of(1, "has expired", 2, "is suspended", 3, "was revoked", 4, "has ended");

        static Description read(Input in) throws Malformed {
            Info info = Info.read(in);
            int count = in.count(in.u16(), 20);
            List<Dataset> datasets = new ArrayList<>(count);
            for (int i = 0; i < count; i++) datasets.add(dataset(in));
            boolean hasMore = in.bool();
            if (count == 0) return new Description(info, datasets, hasMore, List.of(), false, lapse(in));
            if (in.isAtEnd()) return new Description(info, datasets, hasMore, List.of(), false, null);
            List<PausedField> paused = List.of();
            Map<Long, List<Integer>> writeOnly = Map.of();
            Map<Long, Summary> summaries = Map.of();
            try {
                writeOnly = writeOnly(in);
                if (!in.isAtEnd()) summaries = summaries(in);
                if (!in.isAtEnd()) paused = pausedFields(in);
            } catch (Malformed e) {
                // Something else that a newer node appended.
            }
            for (int i = 0; i < count; i++) {
                long number = datasets.get(i).number();
                List<Integer> fields = writeOnly.getOrDefault(number, List.of());
                datasets.set(i, marked(datasets.get(i), fields, summaries.getOrDefault(number, Summary.NONE)));
            }
            boolean hasPause = summaries.values().stream().anyMatch(Summary::hasPause);
            return new Description(info, datasets, hasMore, paused, hasPause, null);
        }

        private static String lapse(Input in) {
            try {
                in.skip(EMPTY_LISTS_BYTES);
                return LAPSES.get(in.u8());
            } catch (Malformed e) {
                return null;
            }
        }

        private static Dataset dataset(Input in) throws Malformed {
            long number = in.u32();
            String code = in.string16();
            String name = in.string16();
            String owner = in.string16();
            String keyName = in.string16();
            Dataset.Sharing sharing = choice(Dataset.Sharing.values(), in.u8());
            int actions = in.u8();
            long version = in.u32();
            int count = in.count(in.u16(), 18);
            List<Field> fields = new ArrayList<>(count);
            for (int i = 0; i < count; i++) fields.add(field(in));
            return new Dataset(number, code, name, owner, keyName, sharing, Dataset.actions(actions), version, fields,
                    false, List.of(), (actions & PROBE) != 0, (actions & MATCH) != 0);
        }

        private static Field field(Input in) throws Malformed {
            int number = in.u16();
            if (number > Limits.FIELDS) throw Malformed.body("a field with the number " + number);
            return new Field(number, in.string16(), in.string16(), Kind.of(in.u8()), in.u8(), in.bool(),
                    choice(Field.Sensitivity.values(), in.u8()), in.u32(), in.u32(), false);
        }

        private static <T> T choice(T[] all, int number) throws Malformed {
            if (number < 1 || number > all.length) throw Malformed.body("an unknown choice: " + number);
            return all[number - 1];
        }

        /** By datasets, the fields that the caller may write and not read. */
        private static Map<Long, List<Integer>> writeOnly(Input in) throws Malformed {
            Map<Long, List<Integer>> all = new HashMap<>();
            for (int left = in.count(in.u16(), 6); left > 0; left--) {
                long dataset = in.u32();
                List<Integer> fields = new ArrayList<>();
                for (int more = in.count(in.u16(), 2); more > 0; more--) fields.add(in.u16());
                all.put(dataset, fields);
            }
            return all;
        }

        private static Map<Long, Summary> summaries(Input in) throws Malformed {
            Map<Long, Summary> all = new HashMap<>();
            for (int left = in.count(in.u16(), 8); left > 0; left--) all.put(in.u32(), Summary.read(new Input(in.bytes32())));
            return all;
        }

        /** They follow the titles of keys, which are skipped. */
        private static List<PausedField> pausedFields(Input in) throws Malformed {
            for (int titles = in.u16(); titles > 0; titles--) {
                in.skip(4);
                in.skip(in.u16());
            }
            List<PausedField> all = new ArrayList<>();
            for (int left = in.isAtEnd() ? 0 : in.u16(); left > 0; left--) {
                long dataset = in.u32();
                String until = in.string16();
                in.skip(1);
                for (int fields = in.u16(); fields > 0; fields--) all.add(new PausedField(dataset, field(in), until));
            }
            return all;
        }

        private static Dataset marked(Dataset it, List<Integer> writeOnly, Summary summary) {
            List<Field> fields = new ArrayList<>(it.fields());
            fields.replaceAll(field -> writeOnly.contains(field.number()) ? field.writeOnly() : field);
            return new Dataset(it.number(), it.code(), it.name(), it.owner(), it.keyName(), it.sharing(), it.actions(),
                    it.schemaVersion(), fields, summary.keepsChanges, summary.orders, it.mayProbe(), it.mayMatch());
        }
    }

    /** A record's bytes, or null for none. */
    private static byte[] found(Input in) throws Malformed {
        return in.bool() ? in.bytes32() : null;
    }

    /** The answer to GET. */
    record Found(Info info, byte[] record) {
        static Found read(Input in) throws Malformed {
            return new Found(Info.read(in), found(in));
        }
    }

    /** The answer to MULTIGET: null for each key without a record. */
    record AllFound(Info info, List<byte[]> records) {
        static AllFound read(Input in) throws Malformed {
            Info info = Info.read(in);
            int count = in.count(in.u16(), 1);
            List<byte[]> records = new ArrayList<>(count);
            for (int i = 0; i < count; i++) records.add(found(in));
            return new AllFound(info, records);
        }
    }

    /** The records of one step of a count that have a value: a {@code Boolean}, a {@code String} or null. */
    record Group(Object value, long records) {
        static Group read(Input in) throws Malformed {
            int kind = in.u8();
            int length = in.i32();
            if (length == -1) return new Group(null, in.i64());
            if (Kind.of(kind) == Kind.BOOL && length == 1) return new Group(in.bool(), in.i64());
            if (Kind.of(kind) == Kind.STRING && length >= 0) return new Group(in.string(length), in.i64());
            if (Kind.of(kind) == Kind.INT64 && length == 8 || Kind.of(kind) == Kind.DATE && length == 4) {
                return new Group(Value.read(Kind.of(kind), in, length), in.i64());
            }
            throw Malformed.body("not a value of a group");
        }
    }

    record Counted(Info info, long records, byte[] token, List<Group> groups) {
        /** {@code isGrouped}: groups were asked for. The body ends before them if the step has found none. */
        static Counted read(Input in, boolean isGrouped) throws Malformed {
            Counted step = new Counted(Info.read(in), in.i64(), in.bytes16(), new ArrayList<>());
            for (int left = isGrouped && !in.isAtEnd() ? in.count(in.u32(), 13) : 0; left > 0; left--) {
                step.groups.add(Group.read(in));
            }
            return step;
        }
    }

    record Matched(Info info, boolean isYes) {
        static Matched read(Input in) throws Malformed {
            return new Matched(Info.read(in), in.bool());
        }
    }

    record Written(Info info, long index) {
        static Written read(Input in) throws Malformed {
            return new Written(Info.read(in), in.i64());
        }
    }

    record Row(byte[] key, byte[] record) {}

    /** The answer to WATCH: a row's record is null if the caller does not see it. */
    record Changed(Info info, boolean begins, List<Row> rows, boolean isWhole, byte[] position) {
        static Changed read(Input in) throws Malformed {
            Info info = Info.read(in);
            boolean begins = in.bool();
            int count = in.count(in.u32(), 3);
            List<Row> rows = new ArrayList<>(count);
            for (int i = 0; i < count; i++) rows.add(new Row(in.bytes16(), found(in)));
            return new Changed(info, begins, rows, in.bool(), in.bytes16());
        }
    }

    enum Progress { MORE, COMPLETE, PAUSED }

    /** Whether a scan ends with this batch. Looks at its lengths alone. */
    static boolean isLastBatch(Input in) throws Malformed {
        in.skip(32);
        for (long left = in.count(in.u32(), 6); left > 0; left--) {
            in.skip(in.u16());
            in.skip(in.u32());
        }
        return in.u8() != 0;
    }

    record Batch(Info info, List<Row> rows, Progress progress, byte[] token) {
        static Batch read(Input in) throws Malformed {
            Info info = Info.read(in);
            int count = in.count(in.u32(), 6);
            List<Row> rows = new ArrayList<>(count);
            for (int i = 0; i < count; i++) rows.add(new Row(in.bytes16(), in.bytes32()));
            int progress = in.u8();
            if (progress >= Progress.values().length) throw Malformed.body("a scan of unknown progress " + progress);
            return new Batch(info, rows, Progress.values()[progress], in.bytes16());
        }
    }
}
