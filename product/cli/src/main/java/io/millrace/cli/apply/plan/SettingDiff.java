package io.millrace.cli.apply.plan;

import io.millrace.insight.change.SettingText;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The difference between two sets of settings. */
public record SettingDiff<V>(SortedMap<String, V> set, List<String> reset) {
    static <V> SettingDiff<V> of(Map<String, V> present, Map<String, V> wanted) {
        SortedMap<String, V> set = new TreeMap<>(wanted);
        set.entrySet().removeIf(entry -> entry.getValue().equals(present.get(entry.getKey())));
        return new SettingDiff<>(
                set,
                present.keySet().stream()
                        .filter(key -> !wanted.containsKey(key))
                        .sorted()
                        .toList());
    }

    boolean isEmpty() {
        return set.isEmpty() && reset.isEmpty();
    }

    List<String> keys() {
        return Stream.concat(set.keySet().stream(), reset.stream()).sorted().toList();
    }

    /** Such as "retention.ms=1d (was 7d), segment.ms unset (was 1h)". */
    String text(Map<String, V> present) {
        return keys().stream()
                .map(key -> key
                        + (set.containsKey(key) ? '=' + text(key, set.get(key)) : " unset")
                        + (present.containsKey(key) ? " (was " + text(key, present.get(key)) + ')' : ""))
                .collect(Collectors.joining(", "));
    }

    private static String text(String key, @Nullable Object value) {
        return SettingText.readable(
                key, value instanceof Double number ? SettingText.number(number) : String.valueOf(value));
    }
}
