package io.millrace.replication.comparison;

import io.millrace.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/** The log that a follower has reported to its leader. */
public record FollowerLog(int brokerId, long brokerEpoch, LogSummary log) {
    /** False if the broker has restarted since, or was removed. */
    boolean isCurrent(@Nullable BrokerRegistration broker) {
        return broker != null && broker.epoch() == brokerEpoch;
    }
}
