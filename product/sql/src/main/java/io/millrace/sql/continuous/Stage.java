package io.millrace.sql.continuous;

import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.header.Header;

/** Turns the records of the assigned partitions into rows. It lives until the next rebalance or failure. */
interface Stage extends AutoCloseable {
    /** For the records that a stage keeps in memory. */
    long HEAP_BYTES_MAX = 32 << 20;

    void add(ConsumerRecords<byte[], byte[]> records);

    /** Returns true if it is time for a transaction. */
    boolean isDue();

    /** Writes the rows and dead letters of one transaction, and returns the checkpoints to commit with them. */
    Map<Integer, QueryCheckpoint> write(RowSink output, Consumer<DeadLetter> deadLetters);

    @Override
    default void close() {}

    /** Estimates the memory that a record takes. */
    static long heapBytes(ConsumerRecord<byte[], byte[]> entry) {
        long bytes = 200L + entry.serializedKeySize() + entry.serializedValueSize();
        for (Header header : entry.headers()) {
            bytes += 100L + header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return bytes;
    }
}
