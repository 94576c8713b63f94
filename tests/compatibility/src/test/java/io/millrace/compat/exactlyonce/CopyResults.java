package io.millrace.compat.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Expects the results of {@link TransactionalCopier}. The offset of an input determines the output partition, so that each transaction
 * writes to several. Inputs of one partition are in order there, so lost, duplicate, reordered and aborted records are detected at once.
 */
final class CopyResults implements ExpectedResults {
    /** The value of records in transactions that the client aborts. */
    static final String ABORTED = "aborted";

    private final Map<String, Long> next = new HashMap<>();

    static int outputPartition(int inputPartition, long number) {
        return (int) ((inputPartition + number) % OUTPUT_PARTITIONS);
    }

    @Override
    public ProducerRecord<String, String> input(String topic, long number) {
        return new ProducerRecord<>(topic, (int) (number % INPUT_PARTITIONS), "k", "x".repeat((int) (number % 200)));
    }

    /** The key is the partition of the input, the value its offset. */
    @Override
    public void verify(ConsumerRecord<String, String> result) {
        int inputPartition = Integer.parseInt(result.key());
        var stream = "input " + inputPartition + " in output " + result.partition();
        long first = Math.floorMod(result.partition() - inputPartition, OUTPUT_PARTITIONS);
        assertThat(result.value())
                .as("%s, at offset %d", stream, result.offset())
                .isEqualTo(Long.toString(next.getOrDefault(stream, first)));
        next.put(stream, Long.parseLong(result.value()) + OUTPUT_PARTITIONS);
    }

    @Override
    public ExpectedResults newInstance() {
        return new CopyResults();
    }
}
