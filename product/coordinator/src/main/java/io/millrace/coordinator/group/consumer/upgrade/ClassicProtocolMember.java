package io.millrace.coordinator.group.consumer.upgrade;

import io.millrace.coordinator.group.record.MemberMetadataValue;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicMetadata;
import io.millrace.coordinator.record.ImmutableBytes;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member that uses the classic protocol, in a form that both a classic group and a consumer group can be built from.
 *
 * @param assignment the assigned partitions, in the format of the consumer's assignment protocol; empty while the
 *     member joins
 */
public record ClassicProtocolMember(
        String memberId,
        @Nullable String instanceId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        ClassicMetadata classic,
        ImmutableBytes assignment) {
    MemberMetadataValue metadata(ClassicSubscription subscription) {
        return new MemberMetadataValue(
                instanceId,
                subscription.rackId(),
                clientId,
                clientHost,
                List.copyOf(new TreeSet<>(subscription.topics())),
                null,
                rebalanceTimeoutMs,
                null,
                classic);
    }
}
