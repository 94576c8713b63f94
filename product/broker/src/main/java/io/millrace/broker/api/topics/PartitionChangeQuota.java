package io.millrace.broker.api.topics;

import io.millrace.broker.api.RequestContext;
import io.millrace.broker.topics.TopicPlan;
import io.millrace.broker.topics.TopicPlan.Planned;
import io.millrace.broker.topics.TopicPlan.Refused;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies the quota {@code controller_mutation_rate} to a request (KIP-599). Clients with older versions do not know the
 * error, so their changes are made, and they wait afterwards.
 *
 * @param firstStrictVersion first version whose clients know the error
 */
record PartitionChangeQuota(RequestContext context, int firstStrictVersion) {

    /** Refuses an accepted change if the quota is exceeded. */
    TopicPlan apply(TopicPlan plan) {
        return plan instanceof Planned(MetadataCommand command) && !allows(partitions(command))
                ? new Refused(Errors.THROTTLING_QUOTA_EXCEEDED, PartitionLimits.QUOTA_MESSAGE)
                : plan;
    }

    boolean allows(int partitions) {
        return context.mayChangePartitions(partitions, context.apiVersion() >= firstStrictVersion);
    }

    private static int partitions(MetadataCommand command) {
        return switch (command) {
            case CreateTopic create -> create.assignment().size();
            case CreatePartitions create -> create.assignment().size();
            default -> throw new IllegalStateException("Not a command that creates partitions: " + command);
        };
    }
}
