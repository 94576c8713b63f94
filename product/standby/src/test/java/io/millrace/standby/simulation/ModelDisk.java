package io.millrace.standby.simulation;

import io.millrace.metadata.ClusterImage;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.SavedCut;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** All that a cluster keeps through a crash. */
final class ModelDisk {
    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    ClusterImage image = ClusterImage.EMPTY;
    final SortedMap<TopicPartition, ModelLog> logs = new TreeMap<>(ORDER);

    /** The id of the topic from which each has come, through any number of copies. */
    final Map<String, String> origins = new HashMap<>();

    /** The names of share groups begin with "queue". */
    final SortedMap<String, Map<TopicPartition, GroupProgress.Position>> groups = new TreeMap<>();

    final SortedMap<Long, Transaction> transactions = new TreeMap<>();

    /** The offset that an ongoing transaction commits. */
    final SortedMap<Long, PendingOffset> pendingOffsets = new TreeMap<>();

    SavedCut saved = SavedCut.NONE;
    int schemas;

    /**
     * @param partitions those that still need a marker
     * @param outcome empty while it is ongoing
     */
    record Transaction(List<TopicPartition> partitions, Optional<ModelLog.Type> outcome) {}

    record PendingOffset(String group, TopicPartition partition, GroupProgress.Position position) {}

    ModelDisk copy() {
        var copy = new ModelDisk();
        copy.image = image;
        logs.forEach((partition, log) -> copy.logs.put(partition, log.copy()));
        copy.origins.putAll(origins);
        groups.forEach((name, positions) -> copy.groups.put(name, new HashMap<>(positions)));
        copy.transactions.putAll(transactions);
        copy.pendingOffsets.putAll(pendingOffsets);
        copy.saved = saved;
        copy.schemas = schemas;
        return copy;
    }
}
