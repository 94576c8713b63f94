package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.OffsetReader;
import io.millrace.metadata.config.keys.GroupConfigs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The committed offsets of a group, or the start offsets of a share group.
 *
 * @param offsets without leader epochs, which have no meaning in another cluster
 */
public record GroupPositions(String group, boolean share, Map<TopicPartition, OffsetAndMetadata> offsets) {
    /** Reads the offsets of groups of one kind. */
    static List<GroupPositions> read(Admin admin, List<String> groups, boolean share) {
        if (share) {
            var result = new OffsetReader(admin).requestShareStates(groups);
            return groups.stream()
                    .map(group -> of(
                            group, true, await(result.get(group)), info -> new OffsetAndMetadata(info.startOffset())))
                    .toList();
        }
        var result = new OffsetReader(admin).requestCommitted(groups);
        return groups.stream()
                .map(group -> of(
                        group,
                        false,
                        await(result.get(group)),
                        committed -> new OffsetAndMetadata(committed.offset(), committed.metadata())))
                .toList();
    }

    private static <T> GroupPositions of(
            String group, boolean share, Map<TopicPartition, T> found, Function<T, OffsetAndMetadata> convert) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        found.forEach((partition, value) -> {
            if (value != null) {
                offsets.put(partition, convert.apply(value));
            }
        });
        return new GroupPositions(group, share, offsets);
    }

    ConfigResource resource() {
        return new ConfigResource(ConfigResource.Type.GROUP, group);
    }

    /**
     * Returns the dead-letter topic that is set for a share group. An empty name means that the group drops its given-up jobs.
     *
     * @param configs has the dynamic configuration of the groups
     */
    Optional<String> letterTopic(Map<ConfigResource, Map<String, String>> configs) {
        return Optional.ofNullable(configs.getOrDefault(resource(), Map.of()).get(GroupConfigs.DEAD_LETTER_TOPIC))
                .filter(_ -> share);
    }

    GroupPositions only(Predicate<TopicPartition> filter) {
        Map<TopicPartition, OffsetAndMetadata> kept = new HashMap<>(offsets);
        kept.keySet().removeIf(filter.negate());
        return new GroupPositions(group, share, kept);
    }
}
