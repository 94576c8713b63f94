package io.millrace.metadata;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Index of replicas by broker. With it, a change of one broker or topic does not require a look at all topics. Derived from the topics
 * of the cluster image; immutable.
 *
 * @param counts number of replicas by broker id and topic name
 * @param loads totals by broker id; brokers without replicas are missing
 */
public record ReplicaIndex(PMap<Integer, PMap<String, Integer>> counts, PMap<Integer, Load> loads) {
    public static final ReplicaIndex EMPTY = new ReplicaIndex(HashTreePMap.empty(), HashTreePMap.empty());

    /**
     * The number of replicas on a broker.
     *
     * @param preferred how many of them are the preferred leader of their partition
     */
    public record Load(int replicas, int preferred) {
        static final Load NONE = new Load(0, 0);

        Load plus(Load other) {
            return new Load(replicas + other.replicas, preferred + other.preferred);
        }
    }

    static ReplicaIndex of(Map<String, TopicImage> topics) {
        ReplicaIndex index = EMPTY;
        for (TopicImage topic : topics.values()) {
            index = index.withTopic(topic.name(), List.of(), topic.partitions());
        }
        return index;
    }

    /** Names of the topics with a replica on this broker. */
    public Set<String> topicsOn(int brokerId) {
        return counts.getOrDefault(brokerId, HashTreePMap.empty()).keySet();
    }

    public Load load(int brokerId) {
        return loads.getOrDefault(brokerId, Load.NONE);
    }

    /** The index after a topic was created, changed or deleted. */
    public ReplicaIndex withTopic(String topic, List<PartitionImage> before, List<PartitionImage> after) {
        Map<Integer, Load> changes = new HashMap<>();
        before.forEach(partition -> add(changes, partition.replicas(), -1));
        after.forEach(partition -> add(changes, partition.replicas(), 1));
        return with(topic, changes);
    }

    /** The index after the replicas of one partition of a topic were changed. */
    public ReplicaIndex withReplicas(String topic, List<Integer> before, List<Integer> after) {
        if (before.equals(after)) {
            return this;
        }
        Map<Integer, Load> changes = new HashMap<>();
        add(changes, before, -1);
        add(changes, after, 1);
        return with(topic, changes);
    }

    private static void add(Map<Integer, Load> changes, List<Integer> replicas, int count) {
        for (int i = 0; i < replicas.size(); i++) {
            changes.merge(replicas.get(i), new Load(count, i == 0 ? count : 0), Load::plus);
        }
    }

    private ReplicaIndex with(String topic, Map<Integer, Load> changes) {
        PMap<Integer, PMap<String, Integer>> newCounts = counts;
        PMap<Integer, Load> newLoads = loads;
        for (Map.Entry<Integer, Load> change : changes.entrySet()) {
            int broker = change.getKey();
            if (change.getValue().replicas() != 0) {
                newCounts = with(newCounts, broker, topic, change.getValue().replicas());
            }
            Load load = load(broker).plus(change.getValue());
            newLoads = load.replicas() == 0 ? newLoads.minus(broker) : newLoads.plus(broker, load);
        }
        return new ReplicaIndex(newCounts, newLoads);
    }

    private static PMap<Integer, PMap<String, Integer>> with(
            PMap<Integer, PMap<String, Integer>> counts, int broker, String topic, int change) {
        PMap<String, Integer> topics = counts.getOrDefault(broker, HashTreePMap.empty());
        int count = topics.getOrDefault(topic, 0) + change;
        PMap<String, Integer> changed = count == 0 ? topics.minus(topic) : topics.plus(topic, count);
        return changed.isEmpty() ? counts.minus(broker) : counts.plus(broker, changed);
    }
}
