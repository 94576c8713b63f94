package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Refuses a record that exceeds {@code max.message.bytes} before it is sent. The broker's refusal would come after later records were written.
 * And if a short record shares the batch, Kafka's producer splits that batch in vain until its timeout. For one thread.
 */
final class RecordSizeCheck {
    /** Smaller records are not worth a further connection. */
    private static final int UNCHECKED_BYTES = 1 << 10;

    private final ClientOptions client;
    private final boolean isCompressed;
    private int limit = UNCHECKED_BYTES;
    private boolean isLimitRead;
    private boolean isLastOneAlone;

    /** @param compression the command's type, unless a client property replaces it */
    RecordSizeCheck(ClientOptions client, String compression) {
        Map<String, Object> config =
                client.withUserProperties(new HashMap<>(Map.of(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression)));
        this.client = client;
        this.isCompressed = !"none".equals(config.get(ProducerConfig.COMPRESSION_TYPE_CONFIG));
    }

    /** @throws CliException with the command that makes the topic accept the record */
    void check(ProducerRecord<byte[], byte[]> next, Producer<byte[], byte[]> producer) {
        int bytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                + DefaultRecord.sizeInBytes(
                        0,
                        0,
                        SendBacklog.size(next.key()),
                        SendBacklog.size(next.value()),
                        next.headers().toArray());
        // The limit may have been raised since the command has read it. A compressed record does not need to fit it.
        if (bytes > limit && (!isCompressed || !isLimitRead)) {
            producer.partitionsFor(next.topic()); // creates a missing topic, as its first record would
            limit = ProduceBatchSize.topicLimit(client, next.topic()).orElse(Integer.MAX_VALUE);
            isLimitRead = true;
        }
        if (isCompressed) {
            // Such a record gets a batch of its own, and the broker decides whether that fits.
            if (bytes > limit || isLastOneAlone) {
                producer.flush();
            }
            isLastOneAlone = bytes > limit;
        } else if (bytes > limit) {
            throw CliException.failed("It needs " + bytes + " bytes, and topic " + next.topic() + " accepts " + limit
                    + ". To accept it, run: millrace config set --topic " + next.topic() + " max.message.bytes="
                    + bytes);
        }
    }
}
