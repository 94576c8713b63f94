package io.millrace.restore.history;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RemoteTopic;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.StoredPoint;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The objects that a restore point needs.
 *
 * @param keys see {@link StoredPoint#keys}
 * @param topicIds the topics with records in the point
 * @param folders the {@link RemoteTopic#folder}s with its manifests and remote blocks
 */
record PointReferences(Set<String> keys, Set<Uuid> topicIds, Set<String> folders) {
    static PointReferences of(StoredPoint point) {
        Set<String> keys = point.keys();
        List<SavedPartition> partitions = point.contents().partitions();
        Stream<String> manifests =
                partitions.stream().flatMap(saved -> saved.remote().stream()).map(RemoteLog::manifest);
        return new PointReferences(
                keys,
                partitions.stream().map(saved -> saved.id().topicId()).collect(Collectors.toSet()),
                Stream.concat(keys.stream(), manifests)
                        .filter(key -> ObjectNames.parse(key).isPresent())
                        .map(RemoteTopic::folderOf)
                        .collect(Collectors.toSet()));
    }
}
