package io.millrace.standby.machine;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The ends of partitions and the offsets of groups at a moment when no transaction was committing.
 *
 * @param ends by topic and partition
 */
public record ClusterCut(Map<String, List<Long>> ends, List<GroupProgress> groups) {
    /** Adds the positions that this cut lacks, unless it has a group of the other type with the same name. */
    ClusterCut withMissing(List<GroupProgress> later) {
        Map<String, GroupProgress> all = new LinkedHashMap<>();
        groups.forEach(group -> all.put(group.name(), group));
        later.forEach(group -> all.merge(group.name(), group, (known, added) -> {
            var positions = new HashMap<>(known.positions());
            if (known.isShare() == added.isShare()) {
                added.positions().forEach(positions::putIfAbsent);
            }
            return new GroupProgress(known.name(), known.isShare(), positions);
        }));
        return new ClusterCut(ends, List.copyOf(all.values()));
    }
}
