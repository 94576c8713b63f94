package io.millrace.api.standby;

import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.Optional;

/** Reads and stores how clients reach the two clusters of a pair. */
public final class FailoverCalls {
    public static final OperationType<Empty, Description> DESCRIBE =
            OperationType.json("DescribeFailover", Empty.class, Description.class);

    public static final OperationType<Change, Empty> SET =
            OperationType.json("SetFailoverCluster", Change.class, Empty.class);

    /**
     * @param listeners those that all running brokers of this cluster have. Kafka's protocol names only the one that a client uses
     * @param canStore false until the cluster's feature level allows {@link #SET}
     */
    public record Description(List<Listener> listeners, Optional<FailoverCluster> other, boolean canStore) {}

    /** @param addresses for {@code bootstrap.servers}, by broker id */
    public record Listener(String protocol, String addresses) {}

    /** @param other empty to forget it */
    public record Change(Optional<FailoverCluster> other) {}

    private FailoverCalls() {}
}
