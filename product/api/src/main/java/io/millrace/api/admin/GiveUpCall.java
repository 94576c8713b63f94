package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Gives up damaged offsets of one replica. */
public final class GiveUpCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("GiveUpOffsets", Request.class, Result.class);

    /**
     * @param force whether to go on although a replica that may be intact does not answer
     * @param abortTransactions whether to abort a transaction whose marker may be lost
     */
    public record Request(
            int broker,
            String topic,
            int partition,
            long firstOffset,
            long lastOffset,
            boolean force,
            boolean abortTransactions) {
        public Offsets offsets() {
            return new Offsets(firstOffset, lastOffset);
        }

        public TopicPartition id() {
            return new TopicPartition(topic, partition);
        }
    }

    /** Both ends are included. */
    public record Offsets(long first, long last) {
        @Override
        public String toString() {
            return first + " to " + last;
        }
    }

    /**
     * @param ranges the damaged offsets that were given up
     * @param aborted the offsets of the transactions that were aborted with them
     */
    public record Result(List<Offsets> ranges, List<Offsets> aborted) {}

    private GiveUpCall() {}
}
