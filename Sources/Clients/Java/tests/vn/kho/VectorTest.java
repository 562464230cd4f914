package vn.kho;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import json.JsonReader;

/**
 * The vectors of Tests/Vectors, as its README describes them: what nodes send is decoded, what clients send is encoded.
 * Arguments: folders of vectors. Prints what fails, and ends with status 1 then.
 */
@SuppressWarnings("unchecked")
public final class VectorTest {
    private static final HexFormat HEX = HexFormat.of();
    private static int checks;
    private static int failures;

    private static void check(boolean holds, String what) {
        checks++;
        if (holds) return;
        failures++;
        System.out.println("failed: " + what);
    }

    public static void main(String[] folders) throws IOException {
        for (String folder : folders) {
            for (String name : List.of("connection", "describe", "error", "indexes", "read", "scan", "watch", "write")) {
                for (Map<String, Object> vector : file(folder, name)) frame(vector);
            }
            for (Map<String, Object> vector : file(folder, "malformed")) malformed(vector);
            for (Map<String, Object> vector : file(folder, "records")) record(vector);
            try (var scripts = Files.list(Path.of(folder, "session"))) {
                for (Path script : scripts.sorted().toList()) session(script);
            }
        }
        System.out.println(checks + " checks, " + failures + " failed");
        System.exit(failures == 0 && checks > 0 ? 0 : 1);
    }

    private static List<Map<String, Object>> file(String folder, String name) throws IOException {
        Path path = Path.of(folder, "codec", name + ".json");
        return Files.exists(path) ? (List<Map<String, Object>>) JsonReader.read(Files.readString(path)) : List.of();
    }

    private static int number(Map<String, Object> from, String name) {
        return (int) longNumber(from, name);
    }

    private static long longNumber(Map<String, Object> from, String name) {
        return from.get(name) instanceof Long value ? value : 0;
    }

    private static String text(Map<String, Object> from, String name) {
        return (String) from.getOrDefault(name, "");
    }

    private static Map<String, Object> map(Map<String, Object> from, String name) {
        return (Map<String, Object>) from.getOrDefault(name, Map.of());
    }

    // Frames.

    private static void frame(Map<String, Object> vector) throws IOException {
        String what = (String) vector.get("description");
        Opcode opcode = Opcode.valueOf((String) vector.get("opcode"));
        byte[] bytes = HEX.parseHex((String) vector.get("hex"));
        Map<String, Object> value = map(vector, "value");
        try {
            Frame frame = Frame.read(new ByteArrayInputStream(bytes), Limits.FRAME_BYTES);
            check(frame.opcode == opcode.number && frame.stream == number(vector, "stream")
                    && frame.flags == number(vector, "flags"), what + ": header");
            if (!opcode.isAnswer()) {
                byte[] body = request(opcode, value);
                boolean isKnown = body != null && number(vector, "trailingBytes") == 0 && frame.flags == 0;
                if (isKnown) check(Arrays.equals(Frame.bytes(opcode, frame.stream, body), bytes), what + ": encoded");
                return;
            }
            boolean isGrouped = value.containsKey("groups");
            Object decoded = answer(opcode, frame.body, isGrouped);
            check(isSame(value, decoded), what + ": " + decoded);
            byte[] longer = Arrays.copyOf(frame.body, frame.body.length + 4);
            System.arraycopy(HEX.parseHex("deadbeef"), 0, longer, frame.body.length, 4);
            // A scan's end and a handle's are told by what stands last.
            if (opcode != Opcode.BOUND) {
                check(isSame(value, answer(opcode, longer, isGrouped)), what + ": with bytes of a newer node");
            }
            int needed = frame.body.length - number(vector, "trailingBytes") - number(vector, "optionalBytes");
            for (int length = 0; length < needed; length++) {
                try {
                    answer(opcode, Arrays.copyOf(frame.body, length), isGrouped);
                    check(false, what + ": cut to " + length + " bytes");
                } catch (Malformed e) {
                    checks++;
                }
            }
        } catch (Malformed e) {
            check(false, what + ": " + e.getMessage());
        }
    }

    private static Map<String, Object> members(Object... namesAndValues) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) members.put((String) namesAndValues[i], namesAndValues[i + 1]);
        return members;
    }

    /** What is absent in the vector is absent, null or 0 in the frame. */
    private static boolean isSame(Object expected, Object actual) {
        if (expected instanceof Map<?, ?> wanted && actual instanceof Map<?, ?> found) {
            // What people read about a dataset is nothing for a bus.
            if (wanted.remove("summary") instanceof Map<?, ?> summary) {
                ((Map<String, Object>) wanted).put("keepsChanges", summary.get("changes"));
                ((Map<String, Object>) wanted).put("orders", summary.get("orders"));
            }
            return found.keySet().containsAll(wanted.keySet())
                    && found.keySet().stream().allMatch(name -> isSame(wanted.get(name), found.get(name)));
        }
        if (expected instanceof List<?> wanted && actual instanceof List<?> found) {
            if (wanted.size() != found.size()) return false;
            for (int i = 0; i < wanted.size(); i++) if (!isSame(wanted.get(i), found.get(i))) return false;
            return true;
        }
        if (expected == null) {
            return actual == null || actual.equals("") || actual.equals(false) || actual.equals(List.of())
                    || actual instanceof Number number && number.longValue() <= 0
                    || actual instanceof Map<?, ?> map && map.isEmpty();
        }
        if (actual instanceof Integer number) return expected.equals((long) number);
        return Objects.equals(expected, actual);
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? null : HEX.formatHex(bytes);
    }

    private static Map<String, Object> info(Answers.Info info) {
        return members("appliedIndex", info.appliedIndex(), "policyIndex", info.policyIndex(), "stalenessMilliseconds",
                info.stalenessMillis(), "schemaVersion", info.schemaVersion(), "disclosure", info.disclosure());
    }

    private static Object answer(Opcode opcode, byte[] body, boolean isGrouped) throws Malformed {
        Input in = new Input(body);
        switch (opcode) {
            case WELCOME:
                Answers.Welcome it = Answers.Welcome.read(in);
                return members("version", it.version(), "features", it.features(), "frameBytes", it.frameBytes(),
                        "requestsInFlight", it.requestsInFlight(), "handles", it.handles(), "node", it.node(),
                        "nodeVersion", it.nodeVersion(), "cluster", it.cluster(), "clusterID", hex(it.clusterId()), "time",
                        it.time(), "queryNodes", it.queryNodes());
            case BOUND:
                Answers.Bound bound = Answers.Bound.read(in);
                return members("handle", bound.handle(), "principal", bound.principal(), "ends", bound.ends());
            case PONG:
                return members("number", in.i64());
            case GOAWAY:
                return members("reason", in.u16());
            case SESSION:
                Answers.Session session = Answers.Session.read(in);
                return members("session", session.session(), "answers", session.answers(), "idleMilliseconds",
                        session.idleMillis());
            case DESCRIPTION:
                Answers.Description description = Answers.Description.read(in);
                return members("info", info(description.info()), "datasets",
                        description.datasets().stream().map(VectorTest::dataset).toList(), "more", description.hasMore());
            case RECORD:
                Answers.Found found = Answers.Found.read(in);
                return members("info", info(found.info()), "record", hex(found.record()));
            case RECORDS:
                Answers.AllFound all = Answers.AllFound.read(in);
                List<Object> records = new ArrayList<>();
                for (byte[] record : all.records()) records.add(hex(record));
                return members("info", info(all.info()), "records", records);
            case SCAN_BATCH:
                Answers.Batch batch = Answers.Batch.read(in);
                boolean isLast = batch.progress() != Answers.Progress.MORE;
                if (Answers.isLastBatch(new Input(body)) != isLast) throw Malformed.body("the end is seen elsewhere");
                List<Object> rows = new ArrayList<>();
                for (Answers.Row row : batch.rows()) {
                    rows.add(members("key", new String(row.key(), java.nio.charset.StandardCharsets.UTF_8), "record",
                            hex(row.record())));
                }
                return members("info", info(batch.info()), "rows", rows, "progress",
                        batch.progress().name().toLowerCase(), "token", hex(batch.token()));
            case CHANGES:
                Answers.Changed changed = Answers.Changed.read(in);
                List<?> told = changed.rows().stream().map(row -> members("key",
                        new String(row.key(), java.nio.charset.StandardCharsets.UTF_8), "record", hex(row.record()))).toList();
                return members("info", info(changed.info()), "begins", changed.begins(), "rows", told, "whole",
                        changed.isWhole(), "position", hex(changed.position()));
            case COUNTED:
                Answers.Counted counted = Answers.Counted.read(in, isGrouped);
                List<?> groups = counted.groups().stream().map(one -> members(
                        "value", one.value() instanceof LocalDate day ? members("date", day.toString()) : one.value(),
                        "records", one.records())).toList();
                return members("info", info(counted.info()), "records", counted.records(), "token", hex(counted.token()),
                        "groups", groups);
            case MATCHED:
                Answers.Matched matched = Answers.Matched.read(in);
                return members("info", info(matched.info()), "yes", matched.isYes());
            case WRITTEN:
                Answers.Written written = Answers.Written.read(in);
                return members("info", info(written.info()), "index", written.index());
            case ERROR:
                NodeError error = new NodeError(in);
                return members("number", error.number, "class", error.errorClass, "retry", error.retry.ordinal(),
                        "retryAfterMilliseconds", error.retryAfterMillis, "operation", error.operation, "field",
                        error.field, "rule", error.rule, "position", error.position, "english", error.english,
                        "vietnamese", error.vietnamese, "path", error.path, "detail", error.detail);
            default:
                throw new IllegalStateException("no decoder for " + opcode);
        }
    }

    private static Object dataset(Dataset it) {
        List<Object> fields = new ArrayList<>();
        List<Object> writeOnly = new ArrayList<>();
        for (Field field : it.fields()) {
            fields.add(members("id", field.number(), "name", field.name(), "title", field.title(), "kind",
                    field.kind().name().toLowerCase(), "scale", field.scale(), "required", field.isRequired(),
                    "sensitivity", field.sensitivity().name().toLowerCase(), "codeList", field.codeList(), "maxBytes",
                    field.maxBytes()));
            if (field.isWriteOnly()) writeOnly.add(field.number());
        }
        return members("id", it.number(), "code", it.code(), "name", it.name(), "owner", it.owner(), "keyName",
                it.keyName(), "class", it.sharing().ordinal() + 1, "actions",
                it.actions().stream().mapToInt(action -> 1 << action.ordinal()).sum() + (it.mayProbe() ? 64 : 0)
                        + (it.mayMatch() ? 128 : 0),
                "orders", it.orders(), "schemaVersion", it.schemaVersion(),
                "fields", fields, "writeOnly", writeOnly, "keepsChanges", it.keepsChanges());
    }

    // What a client sends.

    /** Null for what this client never sends so. */
    private static byte[] request(Opcode opcode, Map<String, Object> value) {
        Map<String, Object> preamble = map(value, "preamble");
        Map<String, Object> said = map(preamble, "context");
        Context context = new Context(preamble.get("staleMilliseconds") instanceof Long age ? age : -1,
                text(said, "purpose"), text(said, "case"), text(said, "endUser"));
        long dataset = longNumber(preamble, "dataset");
        int[] fields = preamble.get("fields") instanceof List<?> list
                ? list.stream().mapToInt(field -> ((Long) field).intValue()).toArray() : null;
        byte[] token = HEX.parseHex(text(value, "token"));
        Requests.Body body = switch (opcode) {
            case HELLO -> {
                boolean isOurs = value.get("versions").equals(List.of(1L));
                byte[] hello = Requests.hello(longNumber(value, "features"), text(value, "client"), text(value, "clientVersion"));
                yield isOurs ? handle -> hello : null;
            }
            case BIND -> handle -> Requests.bind(token);
            case PING -> handle -> Requests.ping(longNumber(value, "number"));
            case CANCEL -> handle -> Bytes.NONE;
            case OPEN_SESSION -> Requests.openSession();
            // By number this client never asks.
            case DESCRIBE -> dataset == 0 ? Requests.describe(context, text(value, "code"), longNumber(value, "after"), null) : null;
            case GET -> Requests.get(context, dataset, fields, Bytes.utf8(text(value, "key")));
            case MULTIGET -> Requests.multiGet(context, dataset, fields,
                    ((List<String>) value.get("keys")).stream().map(Bytes::utf8).toList());
            case MATCH -> {
                Map<String, String> texts = new LinkedHashMap<>();
                for (var pair : (List<Map<String, Object>>) value.get("values")) {
                    texts.put(text(pair, "name"), text(pair, "text"));
                }
                yield Requests.match(context, dataset, Bytes.utf8(text(value, "key")), texts);
            }
            case COUNT -> Requests.count(context, dataset, selection(value), token, text(value, "group"));
            case SCAN -> Requests.scan(context, dataset, fields, selection(value), longNumber(value, "limit"),
                    number(value, "batchRecords"), number(value, "credit"), token, text(value, "order"));
            case WATCH -> Requests.watch(context, dataset, fields, Bytes.utf8(text(value, "prefix")),
                    (Boolean) value.get("fromNow"), number(value, "waitMilliseconds"), number(value, "rows"),
                    HEX.parseHex(text(value, "position")));
            case SCAN_CREDIT -> handle -> Requests.scanCredit(number(value, "batches"));
            default -> Requests.write(context, longNumber(value, "session"), longNumber(value, "sequence"),
                    ((List<Map<String, Object>>) value.get("operations")).stream().map(VectorTest::operation).toList(),
                    value.get("describedAt") instanceof Long index ? index : 0);
        };
        if (body == null) return null;
        int handle = preamble.isEmpty() ? number(value, "handle") : number(preamble, "handle");
        return body.of(handle);
    }

    private static Requests.Selection selection(Map<String, Object> value) {
        Map<String, Object> it = map(value, "selection");
        byte[] to = it.containsKey("to") ? Bytes.utf8(text(it, "to")) : null;
        return new Requests.Selection(Bytes.utf8(text(it, "prefix")), Bytes.utf8(text(it, "from")), to, text(it, "filter"));
    }

    private static Requests.Operation operation(Map<String, Object> it) {
        Output out = new Output(64);
        List<Map<String, Object>> fields = (List<Map<String, Object>>) it.getOrDefault("fields", List.of());
        out.u16(fields.size());
        for (Map<String, Object> field : fields) {
            boolean isNull = "null".equals(field.get("state"));
            Kind kind = isNull ? Kind.BOOL : Kind.valueOf(text(field, "kind").toUpperCase());
            Field definition = new Field(number(field, "id"), "f", "", kind, number(field, "scale"), false,
                    Field.Sensitivity.PUBLIC, 0, 0, false);
            Value.write(definition, isNull ? null : value(kind, text(field, "text")), out);
        }
        Object condition = it.get("condition");
        Write.Condition wanted = condition == null ? Write.Condition.NONE
                : condition instanceof Long ? Write.Condition.MODIFIED_AT
                : condition.equals("absent") ? Write.Condition.ABSENT : Write.Condition.PRESENT;
        int kind = Write.Type.valueOf(text(it, "kind").toUpperCase()).ordinal() + 1;
        return new Requests.Operation(kind, longNumber(it, "dataset"), Bytes.utf8(text(it, "key")), wanted,
                longNumber(it, "condition"), out.toArray());
    }

    /** A value from "Values as text" of the specification. */
    private static Object value(Kind kind, String text) {
        return switch (kind) {
            case BOOL -> Boolean.valueOf(text);
            case INT64 -> Long.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case DECIMAL -> new BigDecimal(text);
            case DATE -> LocalDate.parse(text);
            case TIMESTAMP -> Instant.parse(text);
            case STRING -> text;
            case BYTES -> HEX.parseHex(text);
            case LIST -> List.of(text.split("\\|", -1));
        };
    }

    // Malformed frames.

    private static void malformed(Map<String, Object> vector) throws IOException {
        String error = (String) vector.get("error");
        byte[] bytes = HEX.parseHex((String) vector.get("hex"));
        String outcome;
        try {
            Frame frame = Frame.read(new ByteArrayInputStream(bytes), Limits.FRAME_BYTES);
            Opcode opcode = Opcode.of(frame.opcode);
            // A node refuses these; a client never gets them.
            if (opcode == null || !opcode.isAnswer()) return;
            answer(opcode, frame.body, true);
            outcome = "accepted";
        } catch (EOFException e) {
            outcome = "INCOMPLETE";
        } catch (Malformed e) {
            outcome = ErrorNumbers.name(e.number);
        }
        check(outcome.equals(error), vector.get("description") + ": " + outcome);
    }

    // Records.

    private static void record(Map<String, Object> vector) {
        String what = (String) vector.get("description");
        byte[] bytes = HEX.parseHex((String) vector.get("hex"));
        byte[] key = Bytes.utf8((String) vector.get("key"));
        try {
            WireRecord record = new WireRecord(bytes, key);
            check(record.isFiltered == (Boolean) vector.get("filtered"), what + ": flag");
            check(record.schemaVersion == longNumber(vector, "schemaVersion"), what + ": schema version");
            Dataset any = new Dataset(1, "d", "", "", "", Dataset.Sharing.OPEN, java.util.Set.of(), 0, List.of());
            KhoRecord shown = new KhoRecord(key, bytes, any, null, 0);
            check(shown.index() == longNumber(vector, "modifiedAt"), what + ": index");
            check(vector.getOrDefault("version", shown.index()).equals(shown.version()), what + ": version");
            check(record.timeMillis == longNumber(vector, "modifiedTime"), what + ": time");
            List<Map<String, Object>> fields = (List<Map<String, Object>>) vector.get("fields");
            check(fields.size() == record.fields.length, what + ": number of fields");
            for (int i = 0; i < fields.size(); i++) {
                Map<String, Object> field = fields.get(i);
                String state = text(field, "state");
                Object wanted = state.equals("null") ? null
                        : !state.isEmpty() ? Value.Hidden.valueOf(state.toUpperCase())
                        : value(Kind.valueOf(text(field, "kind").toUpperCase()), text(field, "text"));
                check(record.fields[i] == number(field, "id") && Objects.deepEquals(record.values[i], wanted),
                        what + ": field " + field);
            }
        } catch (Malformed e) {
            check(false, what + ": " + e.getMessage());
        }
        for (int length = 0; length < bytes.length; length++) {
            try {
                new WireRecord(Arrays.copyOf(bytes, length), key);
                check(false, what + ": cut to " + length + " bytes");
            } catch (Malformed e) {
                checks++;
            }
        }
        try {
            new WireRecord(bytes, Bytes.utf8("another key"));
            check(false, what + ": taken for another key's");
        } catch (Malformed e) {
            checks++;
        }
    }

    // Sessions.

    private static void session(Path script) throws IOException {
        List<String> lines = Files.readAllLines(script).stream().filter(line -> !line.startsWith("#")).toList();
        if (!lines.get(0).equals("client")) return;
        ConnectionState state = new ConnectionState();
        for (String line : lines.subList(1, lines.size())) {
            String[] halves = line.split(" → ");
            String[] words = halves[0].split(" ");
            String result = "";
            switch (words[0]) {
                case "receive" -> result = received(state, words);
                case "welcomed" -> state.welcomed(Long.parseLong(words[1]));
                case "open" -> {
                    int stream = state.open();
                    result = stream == 0 ? "none" : Integer.toString(stream);
                }
                case "finish" -> state.finish(Integer.parseInt(words[1]));
                case "drained" -> check(state.isDrained() == words[1].equals("yes"), script + ": " + line);
                default -> check(false, script + ": " + line);
            }
            check(result.equals(halves.length > 1 ? halves[1] : ""), script + ": " + line + ", not " + result);
        }
    }

    private static String received(ConnectionState state, String[] words) {
        int opcode;
        try {
            opcode = Opcode.valueOf(words[1]).number;
        } catch (IllegalArgumentException e) {
            opcode = Integer.parseInt(words[1], 16);
        }
        int flags = words.length > 3 ? Integer.parseInt(words[3], 16) : 0;
        return switch (state.receive(opcode, flags, Integer.parseInt(words[2]))) {
            case WELCOME -> "welcome";
            case ANSWER -> "answer";
            case PONG -> "pong";
            case GO_AWAY -> "goAway";
            case CONNECTION_ERROR -> "connectionError";
            case VIOLATION -> "violation " + ErrorNumbers.name(state.violation);
        };
    }
}
