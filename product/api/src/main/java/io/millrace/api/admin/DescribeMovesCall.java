package io.millrace.api.admin;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.command.MoveRequestCommands;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reports the progress of drains and rebalances. */
public final class DescribeMovesCall {
    public static final OperationType<Empty, Plans> TYPE =
            OperationType.json("DescribeMoves", Empty.class, Plans.class);

    /**
     * @param version of the metadata, which another broker may not have reached yet
     * @param supported always true. The commands of the previous release move the replicas themselves without it
     * @param byBroker the latest plan for each {@link io.millrace.metadata.move.MovePlan#broker}, the oldest first
     */
    public record Plans(long version, boolean supported, Map<Integer, Progress> byBroker) {
        public static Plans of(ClusterImage image) {
            Map<Integer, Progress> plans = new LinkedHashMap<>();
            image.moves().requests().values().stream()
                    .sorted(Comparator.comparingLong(MoveRequest::id))
                    .forEach(each -> plans.put(each.plan().broker(), MoveRequestCommands.progress(image, each)));
            return new Plans(image.version(), true, plans);
        }

        public Progress progress(int broker) {
            return byBroker.getOrDefault(broker, Progress.NONE);
        }
    }

    private DescribeMovesCall() {}
}
