import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import vn.kho.*;

/** Makes calls with the Java client: Calls ADDRESS CERTIFICATES. */
public class Calls {
    private static long sheet = 1_000_000_000;

    public static void main(String[] arguments) throws Exception {
        Path files = Path.of(arguments[1]);
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (Kho kho = Kho.nodes(arguments[0])
                .identity(files.resolve("tax.crt"), files.resolve("tax.key"), files.resolve("ca.crt")).open()) {
            for (String line; (line = lines.readLine()) != null; ) {
                String[] words = line.split("\t", -1);
                long rows = 0, limit = Long.parseLong(words[3]);
                Query query = words[2].isEmpty() ? Query.all() : Query.all().order(words[2]);
                if (limit > 0) query = query.limit(limit);
                for (int at = 4; at < words.length; at++) rows += call(kho, words[0], words[1], query, words[at]);
                System.out.println(rows);
            }
        }
    }

    private static long call(Kho kho, String name, String dataset, Query query, String argument) {
        long rows = 0;
        switch (name) {
            case "get" -> rows = kho.get(dataset, argument).stream().count();
            case "many" -> rows = kho.getAll(dataset, List.of(argument.split(","))).size();
            case "scan" -> {
                for (KhoRecord each : kho.scan(dataset, query.where(argument))) rows++;
            }
            case "count" -> rows = kho.count(dataset, query.where(argument));
            case "groups" -> {
                for (long count : kho.countBy(dataset, "commune", query).values()) rows += count;
            }
            case "changes" -> {
                Changes answer = null;
                do {
                    byte[] position = answer == null ? null : answer.position();
                    answer = kho.changes(dataset, position, Duration.ZERO, Watch.all().prefix(argument));
                    rows += answer.rows().size();
                } while (!answer.isWhole());
            }
            default -> {
                var keys = List.of(argument.split(","));
                kho.write(keys.stream().map(key -> Write.update(dataset, key, Map.of("sheet", sheet++))).toList());
                rows = keys.size();
            }
        }
        return rows;
    }
}
