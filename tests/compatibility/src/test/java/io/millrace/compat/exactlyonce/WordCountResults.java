package io.millrace.compat.exactlyonce;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Expects the results of {@link WordCountApplication}: for each input, how often its word has occurred so far. */
final class WordCountResults implements ExpectedResults {
    private static final int WORDS = 97;

    private final Map<String, Long> counts = new HashMap<>();

    /** Words have different frequencies, and each occurs in several partitions. */
    @Override
    public ProducerRecord<String, String> input(String topic, long number) {
        return new ProducerRecord<>(topic, (int) (number % INPUT_PARTITIONS), null, "word-" + number * number % WORDS);
    }

    @Override
    public void verify(ConsumerRecord<String, String> result) {
        long count = counts.merge(result.key(), 1L, Long::sum);
        assertThat(result.value())
                .as("%s in output %d, at offset %d", result.key(), result.partition(), result.offset())
                .isEqualTo(Long.toString(count));
    }

    @Override
    public ExpectedResults newInstance() {
        return new WordCountResults();
    }
}
