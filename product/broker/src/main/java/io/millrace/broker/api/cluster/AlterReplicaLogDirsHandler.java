package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.Replicas;
import io.millrace.replication.TopicReplicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.AlterLogDirs;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * AlterReplicaLogDirs, versions 1 and 2 (KIP-113): moves logs between log directories of this broker. The response
 * confirms that a move has started; it continues after a crash. For a partition without a replica here the response is
 * REPLICA_NOT_AVAILABLE or UNKNOWN_TOPIC_OR_PARTITION, and the directory is used if this broker gets the replica later.
 */
public record AlterReplicaLogDirsHandler(AlterLogDirs moves, Replicas replicas)
        implements ApiHandler<AlterReplicaLogDirsRequestData> {
    @Override
    public Class<AlterReplicaLogDirsRequestData> requestType() {
        return AlterReplicaLogDirsRequestData.class;
    }

    @Override
    public CompletionStage<AlterReplicaLogDirsResponseData> handle(
            RequestContext context, AlterReplicaLogDirsRequestData request) {
        List<CompletableFuture<?>> started = new ArrayList<>();
        Map<String, AlterReplicaLogDirTopicResult> topics = new TreeMap<>();
        requestedDirectories(request).forEach((partition, directory) -> {
            AlterReplicaLogDirPartitionResult result =
                    new AlterReplicaLogDirPartitionResult().setPartitionIndex(partition.partition());
            topics.computeIfAbsent(partition.topic(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                    .partitions()
                    .add(result);
            started.add(startMove(partition, directory)
                    .handle((nothing, failure) -> result.setErrorCode(
                            failure == null
                                    ? Errors.NONE.code()
                                    : ErrorMapping.error(failure).code())));
        });
        return Futures.allOf(started)
                .thenApply(_ -> new AlterReplicaLogDirsResponseData().setResults(List.copyOf(topics.values())));
    }

    /** If the request names a partition more than once, the last directory counts. */
    private static Map<TopicPartition, String> requestedDirectories(AlterReplicaLogDirsRequestData request) {
        Map<TopicPartition, String> directories = new LinkedHashMap<>();
        for (AlterReplicaLogDir directory : request.dirs()) {
            for (AlterReplicaLogDirTopic topic : directory.topics()) {
                topic.partitions()
                        .forEach(index -> directories.put(new TopicPartition(topic.name(), index), directory.path()));
            }
        }
        return directories;
    }

    private CompletableFuture<Void> startMove(TopicPartition id, String directory) {
        try {
            if (moves.isNameTooLong(id)) {
                throw Errors.INVALID_TOPIC_EXCEPTION.exception();
            }
            Path path = path(directory);
            if (moves.isCordoned(path)) {
                throw Errors.INVALID_REPLICA_ASSIGNMENT.exception();
            }
            Partition partition = replicas.partition(id.topic(), id.partition());
            if (partition == null) {
                moves.prefer(id, path);
                throw (exists(id) ? Errors.REPLICA_NOT_AVAILABLE : Errors.UNKNOWN_TOPIC_OR_PARTITION).exception();
            }
            return moves.move(partition.id(), partition.settings().log(), path);
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private boolean exists(TopicPartition id) {
        TopicReplicas topic = replicas.topic(id.topic());
        return topic != null && topic.missing(id.partition()) != Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private static Path path(String directory) {
        try {
            return Path.of(directory);
        } catch (InvalidPathException e) {
            throw new LogDirNotFoundException("This broker has no log directory " + directory, e);
        }
    }
}
