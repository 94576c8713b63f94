package io.millrace.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The result of applying a {@link MetadataCommand}. */
public sealed interface CommandResult {
    /** The command succeeded. */
    record Done() implements CommandResult {}

    /** The allocated producer ids: {@code first} to {@code first + count - 1}. */
    record ProducerIds(long first, int count) implements CommandResult {}

    /** The broker is a member of the cluster with this id. */
    record Admitted(int brokerId) implements CommandResult {}

    /** One result for each requested partition, in the order of the request. */
    record PartitionResults(List<PartitionResult> results) implements CommandResult {
        public PartitionResults {
            results = List.copyOf(results);
        }
    }

    /**
     * @param topicId all zeros if the topic is unknown
     * @param message null without an error, or if the error needs no explanation
     * @param state the partition after the command; null if it is unknown
     */
    record PartitionResult(
            String topic,
            Uuid topicId,
            int partition,
            Errors error,
            @Nullable String message,
            @Nullable PartitionImage state) {}

    /** The ACLs that each filter of {@link MetadataCommand.DeleteAcls} has deleted, in the order of the filters. */
    record DeletedAcls(List<List<AclBinding>> acls) implements CommandResult {}

    /** The command failed and did not change the image. */
    record Refused(Errors error, String message) implements CommandResult {}
}
