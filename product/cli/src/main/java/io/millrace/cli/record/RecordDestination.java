package io.millrace.cli.record;

import io.millrace.cli.print.RecordFormatter;
import java.io.PrintWriter;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Receives the records that {@link ConsumeLoop} selects. */
interface RecordDestination {
    void accept(ConsumerRecord<byte[], byte[]> next);

    /** Delivers all accepted records. Returns false if that failed, so that their offsets must not be committed. */
    boolean flush();

    /** Returns false for a dry run. */
    default boolean allowsCommits() {
        return true;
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
        public boolean allowsCommits() {
            return first.allowsCommits() && second.allowsCommits();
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
