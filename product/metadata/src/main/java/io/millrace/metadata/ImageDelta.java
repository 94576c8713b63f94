package io.millrace.metadata;

import io.millrace.metadata.remote.RemotePartition;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The parts of the cluster image that may differ between two successive images. Listeners only look at these: with thousands of topics,
 * comparing all of them after each command would take most of the time.
 *
 * @param topics names of topics that were created, changed or deleted
 * @param partitions for topics of which only single partitions changed: their indexes; other topics may have changed as a whole
 * @param configs resources whose dynamic configuration changed
 * @param state the changes of the typed state
 * @param brokers ids of brokers that registered, changed their state or were removed
 * @param remoteLogs indexes of the partitions whose pointer to the object store changed or was removed, by topic name. That alone
 *     does not count as a change in {@code topics}
 */
public record ImageDelta(
        Set<String> topics,
        Map<String, Set<Integer>> partitions,
        Set<ConfigResource> configs,
        List<StateChange<?, ?>> state,
        Set<Integer> brokers,
        Map<String, Set<Integer>> remoteLogs) {
    public static final ImageDelta EMPTY = new ImageDelta(Set.of(), Map.of(), Set.of(), List.of(), Set.of(), Map.of());

    /** Whether dynamic broker configuration changed. It holds defaults for all topics. */
    public boolean hasBrokerConfigs() {
        return configs.stream().anyMatch(resource -> resource.type() == ConfigResource.Type.BROKER);
    }

    public boolean has(StatePart<?, ?> part) {
        return state.stream().anyMatch(change -> change.part().equals(part));
    }

    /** Whether configuration or state changed that belongs to no topic and no group. The settings of any topic can depend on it. */
    public boolean affectsAllTopics() {
        return hasBrokerConfigs()
                || state.stream()
                        .anyMatch(change ->
                                change.topic().isEmpty() && change.group().isEmpty());
    }

    /** Returns the topics whose own configuration or state changed. */
    public Set<String> reconfiguredTopics() {
        return Stream.concat(
                        configs.stream()
                                .filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
                                .map(ConfigResource::name),
                        state.stream().flatMap(change -> change.topic().stream()))
                .collect(Collectors.toSet());
    }

    /** Compares two images completely. */
    public static ImageDelta between(ClusterImage before, ClusterImage after) {
        return new ImageDelta(
                differences(before.topics(), after.topics()),
                Map.of(),
                differences(before.configs(), after.configs()),
                before.state().changesTo(after.state()),
                brokers(before, after),
                remoteLogs(before, after));
    }

    private static Map<String, Set<Integer>> remoteLogs(ClusterImage before, ClusterImage after) {
        Map<String, Set<Integer>> changed = new HashMap<>();
        for (Uuid id : differences(before.remote().topics(), after.remote().topics())) {
            Set<Integer> indexes = differences(remotePartitions(before, id), remotePartitions(after, id));
            after.topic(id).ifPresent(topic -> changed.put(topic.name(), indexes));
        }
        return changed;
    }

    private static PMap<Integer, RemotePartition> remotePartitions(ClusterImage image, Uuid id) {
        return image.remote().topic(id).map(RemoteTopic::partitions).orElse(HashTreePMap.empty());
    }

    private static Set<Integer> brokers(ClusterImage before, ClusterImage after) {
        Set<Integer> ids = differences(before.brokers(), after.brokers());
        ids.addAll(differences(before.members(), after.members()));
        return ids;
    }

    private static <K, V> Set<K> differences(PMap<K, V> before, PMap<K, V> after) {
        Set<K> keys = new HashSet<>();
        before.forEach((key, value) -> {
            if (!value.equals(after.get(key))) {
                keys.add(key);
            }
        });
        after.keySet().stream().filter(key -> !before.containsKey(key)).forEach(keys::add);
        return keys;
    }
}
