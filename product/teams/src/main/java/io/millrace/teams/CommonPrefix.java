package io.millrace.teams;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The start that the names with a large part of some weight have in common. It shows who has filled a budget also if nobody has set limits.
 *
 * @param percent the part of the whole weight
 */
record CommonPrefix(String prefix, int names, int percent) {
    private static final int LENGTH_MAX = 100;
    private static final String SEPARATORS = ".-_:/";

    /** Finds the longest prefix with a third of the weight. It ends at a separator, unless it has none or only one name has it. */
    static Optional<CommonPrefix> of(Map<String, Long> weights) {
        long total = weight(weights.entrySet());
        List<Map.Entry<String, Long>> matching = List.copyOf(weights.entrySet());
        String prefix = "";
        while (prefix.length() < LENGTH_MAX) {
            int index = prefix.length();
            List<Map.Entry<String, Long>> heaviest = matching.stream()
                    .filter(name -> name.getKey().length() > index)
                    .collect(Collectors.groupingBy(
                            name -> name.getKey().charAt(index), TreeMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .max(Comparator.comparingLong(CommonPrefix::weight))
                    .orElse(List.of());
            if (heaviest.isEmpty() || 3 * weight(heaviest) < total) {
                break;
            }
            matching = heaviest;
            prefix = heaviest.getFirst().getKey().substring(0, index + 1);
        }
        String found = matching.size() > 1 ? untilSeparator(prefix) : prefix;
        List<Map.Entry<String, Long>> all = weights.entrySet().stream()
                .filter(name -> name.getKey().startsWith(found))
                .toList();
        return found.isEmpty() || total == 0
                ? Optional.empty()
                : Optional.of(new CommonPrefix(found, all.size(), (int) (100 * weight(all) / total)));
    }

    private static String untilSeparator(String prefix) {
        int last = SEPARATORS.chars().map(prefix::lastIndexOf).max().orElseThrow();
        return last < 0 ? prefix : prefix.substring(0, last + 1);
    }

    private static long weight(Collection<Map.Entry<String, Long>> names) {
        return names.stream().mapToLong(Map.Entry::getValue).sum();
    }
}
