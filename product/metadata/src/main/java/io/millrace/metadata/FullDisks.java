package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Marks the brokers that have a full log directory, from {@link FeatureLevel#DISK_FAULTS} on. Such a broker leads a partition only if no other
 * replica can. Each broker sets and removes its own mark, which is stored with the configuration of all brokers, under a name that clients
 * neither see nor set.
 */
public final class FullDisks {
    private static final String PREFIX = "millrace.disk.full.on.broker.";

    private FullDisks() {}

    public static boolean isMarked(ClusterImage image, int brokerId) {
        return image.configs(ElectionSettings.ALL_BROKERS).containsKey(PREFIX + brokerId);
    }

    /** The ids of the marked brokers. */
    public static Set<Integer> brokers(ClusterImage image) {
        return image.configs(ElectionSettings.ALL_BROKERS).keySet().stream()
                .filter(FullDisks::isMark)
                .map(key -> Integer.valueOf(key.substring(PREFIX.length())))
                .collect(Collectors.toUnmodifiableSet());
    }

    public static boolean isMark(String key) {
        return key.startsWith(PREFIX);
    }

    /** The command that sets or removes a mark, and elects leaders accordingly. */
    public static ChangeConfigs mark(int brokerId, boolean isFull) {
        String key = PREFIX + brokerId;
        return new ChangeConfigs(List.of(new ConfigChange(
                ElectionSettings.ALL_BROKERS,
                isFull ? Map.of(key, "true") : Map.of(),
                isFull ? List.of() : List.of(key))));
    }
}
