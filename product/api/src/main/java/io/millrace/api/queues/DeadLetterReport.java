package io.millrace.api.queues;

import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;

/** The dead letters of share groups that wait for a redrive. A group has no row if no broker has answered. */
public record DeadLetterReport(List<Row> rows) {
    public static final OperationType<Request, DeadLetterReport> TYPE =
            OperationType.json("CountDeadLetters", Request.class, DeadLetterReport.class);

    public record Request(List<String> groups) {}

    /**
     * @param topic empty if the group has no dead-letter topic
     * @param problem says why the group cannot use the topic, and the next step. Empty if it can
     * @param refusal says why letters wait although there is no such problem, and the next step. Empty if none do
     * @param count a lower bound unless the row {@link #isComplete}
     * @param partitions of the dead-letter topic
     * @param countedPartitions those that were counted to their end
     */
    public record Row(
            String group,
            String topic,
            String problem,
            String refusal,
            long count,
            int partitions,
            int countedPartitions) {
        public boolean isComplete() {
            return countedPartitions == partitions;
        }

        /** Adds the letters that another broker has counted. */
        public Row plus(Row other) {
            return new Row(
                    group,
                    topic,
                    problem,
                    refusal.isEmpty() ? other.refusal : refusal,
                    count + other.count,
                    partitions,
                    countedPartitions + other.countedPartitions);
        }
    }

    /** Returns empty if the brokers cannot count dead letters. */
    public static Optional<Row> of(OperationClient operations, String group) {
        return operations
                .find(TYPE, new Request(List.of(group)))
                .flatMap(report -> report.rows().stream().findFirst());
    }
}
