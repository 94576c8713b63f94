package io.millrace.metadata.balance;

import java.util.Optional;

/** A broker as a possible place for replicas. */
public record UsableBroker(int brokerId, Optional<String> rack, boolean acceptsReplicas) {
    UsableBroker withoutNewReplicas() {
        return new UsableBroker(brokerId, rack, false);
    }
}
