package io.millrace.coordinator;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The estimated heap of each group or transactional id of one shard, with sums for the prefixes that were asked for. Safe for any thread. */
public final class OwnerSizes {
    private final Map<String, Long> bytes = new HashMap<>();
    private final Map<String, Total> totals = new HashMap<>();

    /** The lengths of these prefixes. There are far fewer lengths than prefixes. */
    private final BitSet lengths = new BitSet();

    public record Total(long names, long bytes) {
        public static final Total NONE = new Total(0, 0);

        public Total plus(Total other) {
            return new Total(names + other.names, bytes + other.bytes);
        }
    }

    /** An owner exists while it has any state. */
    public synchronized void add(String owner, long change) {
        int before = bytes.size();
        bytes.merge(owner, change, (present, added) -> present + added == 0 ? null : present + added);
        for (int length = lengths.nextSetBit(0);
                length >= 0 && length <= owner.length();
                length = lengths.nextSetBit(length + 1)) {
            totals.computeIfPresent(
                    owner.substring(0, length), (_, total) -> total.plus(new Total(bytes.size() - before, change)));
        }
    }

    public synchronized int names() {
        return bytes.size();
    }

    /** Only the first call for a prefix looks at all owners. */
    public synchronized Total total(String prefix) {
        lengths.set(prefix.length());
        return totals.computeIfAbsent(
                prefix,
                _ -> bytes.entrySet().stream()
                        .filter(owner -> owner.getKey().startsWith(prefix))
                        .map(owner -> new Total(1, owner.getValue()))
                        .reduce(Total.NONE, Total::plus));
    }

    public synchronized void retainTotals(Set<String> prefixes) {
        if (totals.keySet().retainAll(prefixes)) {
            lengths.clear();
            totals.keySet().forEach(prefix -> lengths.set(prefix.length()));
        }
    }

    public synchronized void addTo(Map<String, Long> all) {
        bytes.forEach((owner, size) -> all.merge(owner, size, Long::sum));
    }
}
