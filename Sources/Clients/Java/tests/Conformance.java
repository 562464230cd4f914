import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import json.JsonReader;
import vn.kho.Caller;
import vn.kho.Changes;
import vn.kho.Dataset;
import vn.kho.Field;
import vn.kho.Kho;
import vn.kho.KhoException;
import vn.kho.KhoRecord;
import vn.kho.MatchAnswer;
import vn.kho.Query;
import vn.kho.Scan;
import vn.kho.Watch;
import vn.kho.Write;

/** Does the steps that every client is given, as ../Conformance/README.md says. */
@SuppressWarnings("unchecked")
public final class Conformance {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);

    private final Map<String, Caller> callers = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private Conformance(Map<String, Object> settings, Path folder) {
        String[] nodes = ((List<String>) settings.get("endpoints")).toArray(new String[0]);
        Path authority = folder.resolve((String) settings.get("authority"));
        Duration deadline = Duration.ofSeconds(((Number) settings.get("deadline")).longValue());
        Map<Object, Kho> clients = new HashMap<>();
        ((Map<String, Map<String, String>>) settings.get("callers")).forEach((name, caller) -> {
            Kho kho = clients.computeIfAbsent(caller.get("certificate"), certificate -> Kho.nodes(nodes)
                    .identity(folder.resolve((String) certificate), folder.resolve(caller.get("key")), authority)
                    .deadline(deadline).program("conformance", "1").open());
            String token = caller.get("token");
            callers.put(name, token == null ? kho : token.equals("anonymous") ? kho.asAnonymous() : kho.as(token));
        });
    }

    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]).toAbsolutePath();
        Conformance program = new Conformance(JsonReader.readObject(Files.readString(file)), file.getParent());
        BufferedReader steps = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream answers = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        for (String line = steps.readLine(); line != null; line = steps.readLine()) {
            Map<String, Object> step = JsonReader.readObject(line);
            answers.print(json(program.answer(program.callers.get(step.get("as")), step)) + "\n");
            answers.flush();
        }
        System.exit(0);
    }

    /** Does the step on a thread, and interrupts that after so many seconds. */
    private Map<String, Object> abandon(Caller caller, Map<String, Object> step, double seconds) {
        Map<String, Object> plain = new HashMap<>(step);
        plain.remove("abandon");
        Thread call = new Thread(() -> answer(caller, plain));
        long millis = Math.max(1, Math.round(seconds * 1_000));
        call.start();
        try {
            call.join(millis);
            call.interrupt();
            call.join(Math.max(1, 10_000 - millis));
        } catch (InterruptedException e) {
            call.interrupt();
            Thread.currentThread().interrupt();
        }
        return Map.of("ended", !call.isAlive());
    }

    private Map<String, Object> answer(Caller caller, Map<String, Object> step) {
        if (step.get("abandon") instanceof Number seconds) return abandon(caller, step, seconds.doubleValue());
        if (step.get("deadline") instanceof Long seconds) caller = caller.deadline(Duration.ofSeconds(seconds));
        if (step.get("case") instanceof String number) caller = caller.caseNumber(number);
        if (step.get("maxAge") instanceof Long seconds) caller = caller.maxAge(Duration.ofSeconds(seconds));
        try {
            return perform(caller, step);
        } catch (KhoException e) {
            Map<String, Object> answer = new LinkedHashMap<>();
            answer.put("error", e.number());
            if (e.operation() >= 0) answer.put("operation", e.operation());
            if (e.rule() != 0) answer.put("rule", e.rule());
            if (!e.field().isEmpty()) answer.put("field", e.field());
            if (e.position() >= 0) {
                answer.put("position", e.position());
                answer.put("text", e.getMessage().split(" ", 2)[1]);
            }
            System.err.println(e);
            return answer;
        }
    }

    private Map<String, Object> perform(Caller caller, Map<String, Object> step) {
        String dataset = (String) step.get("dataset");
        String key = (String) step.get("key");
        String[] fields = step.get("fields") instanceof List<?> names ? names.toArray(new String[0]) : null;
        Map<String, Object> answer = new LinkedHashMap<>();
        switch ((String) step.get("do")) {
            case "describe" -> {
                if (dataset == null) return Map.of("datasets", caller.describe().stream().map(Dataset::code).toList());
                Dataset found = caller.describe(dataset).orElse(null);
                answer.put("dataset", found == null ? null : description(found));
                answer.put("changes", found != null && found.keepsChanges());
                answer.put("orders", found == null ? List.of() : found.orders());
            }
            case "get" -> {
                KhoRecord record = (fields == null ? caller.get(dataset, key) : caller.get(dataset, key, fields)).orElse(null);
                answer.put("record", record(record));
                answer.put("index", record == null ? 0 : record.index());
                answer.put("version", record == null ? 0 : record.version());
                answer.put("disclosed", record != null && record.disclosure() != 0);
                answer.put("disclosures", List.of(id(record)));
            }
            case "match" -> {
                MatchAnswer matched = caller.matchAnswer(dataset, key, values(step));
                answer.put("match", matched.isYes());
                answer.put("disclosed", matched.disclosure() != 0);
            }
            case "multiGet" -> {
                List<String> keys = (List<String>) step.get("keys");
                Map<String, KhoRecord> found =
                        fields == null ? caller.getAll(dataset, keys) : caller.getAll(dataset, keys, fields);
                List<Object> records = new ArrayList<>();
                for (String wanted : keys) records.add(record(found.get(wanted)));
                answer.put("records", records);
                answer.put("disclosures", keys.stream().map(wanted -> id(found.get(wanted))).toList());
            }
            case "scan" -> {
                Query query = query(step).order((String) step.getOrDefault("order", ""));
                if (fields != null) query = query.fields(fields);
                if (step.get("limit") instanceof Long limit) query = query.limit(limit);
                List<Object> rows = new ArrayList<>();
                List<Object> ids = new ArrayList<>();
                try (Scan records = caller.scan(dataset, query)) {
                    answer.put("disclosed", records.disclosure() != 0);
                    long take = (Long) step.getOrDefault("take", Long.MAX_VALUE);
                    while (rows.size() < take && records.hasNext()) {
                        KhoRecord record = records.next();
                        rows.add(Map.of("key", record.key(), "record", record(record)));
                        ids.add(id(record));
                    }
                }
                answer.put("rows", rows);
                answer.put("disclosures", ids);
                answer.put("count", rows.size());
            }
            case "count" -> answer.put("count", caller.count(dataset, query(step)));
            case "countBy" -> answer.put("groups", groups(caller.countBy(dataset, (String) step.get("by"), query(step))));
            case "changes" -> answer = changes(caller, step, fields);
            case "put", "update", "delete", "erase" -> answer.put("index", caller.write(write(step)));
            case "batch" -> {
                List<Write> writes = new ArrayList<>();
                for (Object operation : (List<?>) step.get("operations")) writes.add(write((Map<String, Object>) operation));
                answer.put("index", caller.write(writes));
            }
            case "together" -> answer.put("answers", together(caller, (List<Map<String, Object>>) step.get("steps")));
            default -> answer.put("error", 1010);
        }
        return answer;
    }

    private static List<?> groups(Map<Object, Long> counts) {
        return counts.entrySet().stream().map(each -> Arrays.asList(text(each.getKey()), each.getValue())).toList();
    }

    private static Map<String, Object> changes(Caller caller, Map<String, Object> step, String[] fields) {
        Watch watch = Watch.all().prefix((String) step.getOrDefault("prefix", ""));
        if (fields != null) watch = watch.fields(fields);
        if (Boolean.TRUE.equals(step.get("fromNow"))) watch = watch.fromNow();
        if (step.get("limit") instanceof Long limit) watch = watch.rows(limit.intValue());
        byte[] position = step.get("since") instanceof String hex ? HexFormat.of().parseHex(hex) : null;
        Duration wait = Duration.ofSeconds((Long) step.getOrDefault("wait", 0L));
        Changes changes = caller.changes((String) step.get("dataset"), position, wait, watch);
        List<Object> rows = new ArrayList<>();
        for (Changes.Row row : changes.rows()) {
            Map<String, Object> told = new LinkedHashMap<>();
            told.put("key", row.key());
            told.put("record", record(row.record().orElse(null)));
            rows.add(told);
        }
        boolean isDisclosed =
                changes.rows().stream().flatMap(row -> row.record().stream()).anyMatch(record -> record.disclosure() != 0);
        return Map.of("begins", changes.begins(), "rows", rows, "whole", changes.isWhole(), "since",
                HexFormat.of().formatHex(changes.position()), "disclosed", isDisclosed);
    }

    private List<Object> together(Caller caller, List<Map<String, Object>> steps) {
        List<Object> answers = new ArrayList<>();
        List<Future<Map<String, Object>>> begun = new ArrayList<>();
        for (Map<String, Object> step : steps) begun.add(threads.submit(() -> answer(caller, step)));
        try {
            for (Future<Map<String, Object>> one : begun) answers.add(one.get());
        } catch (InterruptedException e) {
            begun.forEach(one -> one.cancel(true));
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        return answers;
    }

    private static Query query(Map<String, Object> step) {
        Query query = Query.all();
        if (step.get("prefix") instanceof String prefix) query = query.prefix(prefix);
        if (step.get("from") instanceof String from) query = query.from(from);
        if (step.get("to") instanceof String to) query = query.to(to);
        if (step.get("where") instanceof String where) query = query.where(where);
        return query;
    }

    private static Write write(Map<String, Object> step) {
        String dataset = (String) step.get("dataset");
        String key = (String) step.get("key");
        Map<String, Object> values = values(step);
        Write write = switch ((String) step.get("do")) {
            case "put" -> Write.put(dataset, key, values);
            case "update" -> Write.update(dataset, key, values);
            case "erase" -> Write.erase(dataset, key);
            default -> Write.delete(dataset, key);
        };
        Object condition = step.get("if");
        if (condition instanceof Long index) return write.ifModifiedAt(index);
        return condition == null ? write : condition.equals("absent") ? write.ifAbsent() : write.ifPresent();
    }

    private static Map<String, Object> values(Map<String, Object> step) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (step.get("record") instanceof Map<?, ?> given) {
            given.forEach((name, value) -> values.put((String) name, value(value)));
        }
        return values;
    }

    /** A value of a step as a program has it. */
    private static Object value(Object given) {
        if (!(given instanceof Map<?, ?> map)) return given;
        Map.Entry<?, ?> entry = map.entrySet().iterator().next();
        Object content = entry.getValue();
        return switch ((String) entry.getKey()) {
            case "int64" -> Long.valueOf((String) content);
            case "double" -> Double.valueOf((String) content);
            case "decimal" -> new BigDecimal((String) content);
            case "date" -> LocalDate.parse((String) content);
            case "timestamp" -> Instant.parse((String) content);
            case "bytes" -> HexFormat.of().parseHex((String) content);
            default -> content;
        };
    }

    private static Map<String, Object> record(KhoRecord record) {
        if (record == null) return null;
        Map<String, Object> values = new LinkedHashMap<>();
        record.fields().forEach((name, value) -> values.put(name, text(value)));
        for (String name : record.withheld()) values.put(name, Map.of("state", "withheld"));
        return values;
    }

    private static String id(KhoRecord record) {
        return Long.toHexString(record == null ? 0 : record.disclosure());
    }

    private static Object text(Object value) {
        if (value instanceof Long) return Map.of("int64", value.toString());
        if (value instanceof Double) return Map.of("double", value.toString());
        if (value instanceof BigDecimal decimal) return Map.of("decimal", decimal.toPlainString());
        if (value instanceof LocalDate) return Map.of("date", value.toString());
        if (value instanceof byte[] bytes) return Map.of("bytes", HexFormat.of().formatHex(bytes));
        if (value instanceof List) return Map.of("list", value);
        if (!(value instanceof Instant time)) return value;
        int millis = time.getNano() / 1_000_000;
        return Map.of("timestamp", TIME.format(time) + (millis == 0 ? "Z" : String.format(".%03dZ", millis)));
    }

    private static Map<String, Object> description(Dataset it) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Field field : it.fields()) fields.put(field.name(), field.kind().name().toLowerCase());
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("code", it.code());
        members.put("name", it.name());
        members.put("owner", it.owner());
        members.put("keyName", it.keyName());
        members.put("class", it.sharing().ordinal() + 1);
        members.put("actions", it.actions().stream().mapToInt(action -> 1 << action.ordinal()).sum()
                + (it.mayProbe() ? 64 : 0) + (it.mayMatch() ? 128 : 0));
        members.put("fields", fields);
        members.put("writeOnly", it.fields().stream().filter(Field::isWriteOnly).map(Field::name).toList());
        return members;
    }

    /** An answer as JSON. */
    private static String json(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<String> members = new ArrayList<>();
            map.forEach((name, member) -> members.add(json(name) + ": " + json(member)));
            return "{" + String.join(", ", members) + "}";
        }
        if (value instanceof List<?> list) return "[" + String.join(", ", list.stream().map(Conformance::json).toList()) + "]";
        if (!(value instanceof String text)) return String.valueOf(value);
        StringBuilder out = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            if (c == '"' || c == '\\') out.append('\\').append(c);
            else if (c < 0x20) out.append(String.format("\\u%04x", (int) c));
            else out.append(c);
        }
        return out.append('"').toString();
    }
}
