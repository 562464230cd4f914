package vn.kho;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The values that were used last, up to a number of them, for many threads. */
final class Kept<V> {
    private final Map<String, V> values;

    Kept(int most) {
        values = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > most;
            }
        };
    }

    synchronized V get(String name) {
        return values.get(name);
    }

    synchronized V get(String name, Supplier<V> otherwise) {
        return values.computeIfAbsent(name, any -> otherwise.get());
    }

    synchronized void put(String name, V value) {
        values.put(name, value);
    }

    synchronized void remove(String name) {
        values.remove(name);
    }
}
