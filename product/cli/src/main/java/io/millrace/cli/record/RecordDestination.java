package io.millrace.cli.record;

import io.millrace.cli.print.RecordFormatter;
import java.io.PrintWriter;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Receives the records that {@link ConsumeLoop} selects. */
interface RecordDestination {
    void accept(ConsumerRecord<byte[], byte[]> next);

    /** Delivers all accepted records. Returns false if that failed. */
    boolean flush();

    /**
     * Delivers all accepted records, and returns the offsets that a group may commit.
     *
     * @param accepted the offsets after the accepted records
     */
    default Map<TopicPartition, OffsetAndMetadata> delivered(Map<TopicPartition, OffsetAndMetadata> accepted) {
        return flush() ? accepted : Map.of();
    }

    /** Gives each record to two destinations. */
    record Both(RecordDestination first, RecordDestination second) implements RecordDestination {
        @Override
        public void accept(ConsumerRecord<byte[], byte[]> next) {
            first.accept(next);
            second.accept(next);
        }

        @Override
        public boolean flush() {
            boolean secondFlushed = second.flush();
            return first.flush() && secondFlushed;
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> delivered(Map<TopicPartition, OffsetAndMetadata> accepted) {
            return first.delivered(second.delivered(accepted));
        }
    }

    /** Prints one line for each record. It fails when the reader of a pipe has ended. */
    record Printer(RecordFormatter formatter, PrintWriter out) implements RecordDestination {
        @Override
        public void accept(ConsumerRecord<byte[], byte[]> next) {
            formatter.print(next, out);
        }

        @Override
        public boolean flush() {
            return !out.checkError();
        }
    }
}
