package io.millrace.migration.cluster;

import static io.millrace.migration.admin.AdminResponses.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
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
            var result = listShareOffsets(admin, groups);
            return groups.stream()
                    .map(group -> of(
                            group,
                            true,
                            await(result.partitionsToOffsetInfo(group)),
                            info -> new OffsetAndMetadata(info.startOffset())))
                    .toList();
        }
        var result = admin.listConsumerGroupOffsets(
                groups.stream().collect(Collectors.toMap(group -> group, _ -> new ListConsumerGroupOffsetsSpec())));
        return groups.stream()
                .map(group -> of(
                        group,
                        false,
                        await(result.partitionsToOffsetAndMetadata(group)),
                        committed -> new OffsetAndMetadata(committed.offset(), committed.metadata())))
                .toList();
    }

    static ListShareGroupOffsetsResult listShareOffsets(Admin admin, List<String> groups) {
        return admin.listShareGroupOffsets(
                groups.stream().collect(Collectors.toMap(group -> group, _ -> new ListShareGroupOffsetsSpec())));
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

    GroupPositions only(Predicate<TopicPartition> filter) {
        Map<TopicPartition, OffsetAndMetadata> kept = new HashMap<>(offsets);
        kept.keySet().removeIf(filter.negate());
        return new GroupPositions(group, share, kept);
    }
}
