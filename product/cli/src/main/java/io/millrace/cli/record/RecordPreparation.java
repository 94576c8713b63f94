package io.millrace.cli.record;

import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The last step of {@code produce} before it sends a record. */
@FunctionalInterface
interface RecordPreparation {
    /**
     * Returns the record to send. May wait for the brokers.
     *
     * @param isCopy true if the record is from the output of {@code consume --json} or from a download
     * @throws CliException if the record must not be sent
     */
    ProducerRecord<byte[], byte[]> prepare(
            ProducerRecord<byte[], byte[]> next, boolean isCopy, Producer<byte[], byte[]> producer);
}
