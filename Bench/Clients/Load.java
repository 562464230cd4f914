import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import vn.kho.Kho;

/** For Bench/compare-clients: NODE RECORDS CALLERS SECONDS. Prints the GETs a second, after an equal warm-up. */
public final class Load {
    private static final int FIRST_KEY = 100_000_000;

    public static void main(String[] arguments) throws Exception {
        int records = Integer.parseInt(arguments[1]);
        int callers = Integer.parseInt(arguments[2]);
        int seconds = Integer.parseInt(arguments[3]);
        Path files = Path.of("certificates");
        try (Kho kho = Kho.nodes(arguments[0])
                .identity(files.resolve("owner.crt"), files.resolve("owner.key"), files.resolve("ca.crt")).open()) {
            rate(kho, records, callers, seconds);
            System.out.println(rate(kho, records, callers, seconds));
        }
    }

    private static long rate(Kho kho, int records, int callers, int seconds) throws Exception {
        long start = System.nanoTime();
        Callable<Long> caller = () -> {
            long count = 0;
            for (; System.nanoTime() - start < seconds * 1e9; count++) {
                String key = Integer.toString(FIRST_KEY + ThreadLocalRandom.current().nextInt(records));
                String name = kho.get("shops", key).orElseThrow().text("name");
                if (name.isEmpty()) throw new IllegalStateException("a record has no name");
            }
            return count;
        };
        ExecutorService threads = Executors.newFixedThreadPool(callers);
        try {
            long total = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(callers, caller))) total += count.get();
            return (long) (total * 1e9 / (System.nanoTime() - start));
        } finally {
            threads.shutdown();
        }
    }
}
