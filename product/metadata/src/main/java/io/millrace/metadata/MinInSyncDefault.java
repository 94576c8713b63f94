package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The default of min.insync.replicas in clusters that were created at {@link FeatureLevel#DISK_FAULTS} or later: 2 for a partition with three
 * or more replicas, otherwise 1. Pure.
 *
 * <p>Two kinds of marks are stored with the configuration of all brokers, under names that clients neither see nor set. One marks such a
 * cluster. The other marks a broker whose file has the value 1: it commits records alone, so elections must not count on a second copy.
 */
public final class MinInSyncDefault {
    /** Stands for this default in place of a value of min.insync.replicas. */
    public static final int BY_REPLICAS = 0;

    private static final String MARK = "millrace.min.insync.by.replicas";
    private static final String ONE_IN_FILE_PREFIX = "millrace.min.insync.one.on.broker.";
    private static final int REPLICAS_FOR_TWO = 3;

    /** The configuration of all brokers in a new cluster. */
    public static final Map<String, String> OF_NEW_CLUSTER = Map.of(MARK, "true");

    private MinInSyncDefault() {}

    public static boolean isUsedBy(ClusterImage image) {
        return image.configs(ElectionSettings.ALL_BROKERS).containsKey(MARK);
    }

    /** The value for elections if neither the topic nor the cluster sets one. */
    static int forElections(ClusterImage image) {
        return isUsedBy(image) && brokerMarks(image).findAny().isEmpty() ? BY_REPLICAS : 1;
    }

    public static int forReplicas(int replicas) {
        return replicas >= REPLICAS_FOR_TWO ? 2 : 1;
    }

    /** Replaces {@link #BY_REPLICAS} by the number for a partition. */
    public static int resolve(int minInSync, PartitionImage partition) {
        return resolve(minInSync, partition.replicas(), partition.reassignment());
    }

    /** Replicas that are being added do not count, so that a partition accepts records while they are copied. */
    static int resolve(int minInSync, List<Integer> replicas, PartitionImage.Reassignment reassignment) {
        return minInSync == BY_REPLICAS
                ? forReplicas(replicas.size() - reassignment.adding().size())
                : minInSync;
    }

    /** The highest default among the partitions of a topic. */
    public static int forTopic(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> resolve(BY_REPLICAS, partition))
                .max()
                .orElse(1);
    }

    public static boolean isMark(String key) {
        return key.equals(MARK) || isBrokerMark(key);
    }

    private static boolean isBrokerMark(String key) {
        return key.startsWith(ONE_IN_FILE_PREFIX);
    }

    /** The command that updates the mark of a starting broker, and drops those of removed brokers; empty if all are right. */
    public static Optional<ChangeConfigs> announce(ClusterImage image, int brokerId, boolean hasOneInFile) {
        Set<String> valid = image.brokers().keySet().stream()
                .filter(id -> id != brokerId || hasOneInFile)
                .map(id -> ONE_IN_FILE_PREFIX + id)
                .collect(Collectors.toSet());
        List<String> remove = brokerMarks(image)
                .filter(mark -> !valid.contains(mark))
                .sorted()
                .toList();
        String own = ONE_IN_FILE_PREFIX + brokerId;
        boolean isMissing =
                hasOneInFile && isUsedBy(image) && brokerMarks(image).noneMatch(own::equals);
        if (!isMissing && remove.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> set = isMissing ? Map.of(own, "true") : Map.of();
        return Optional.of(new ChangeConfigs(List.of(new ConfigChange(ElectionSettings.ALL_BROKERS, set, remove))));
    }

    private static Stream<String> brokerMarks(ClusterImage image) {
        return image.configs(ElectionSettings.ALL_BROKERS).keySet().stream().filter(MinInSyncDefault::isBrokerMark);
    }
}
