package io.millrace.cli.record;

import io.millrace.cli.print.RecordFormatter;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;

/**
 * Prints the records that a member of a share group gets, and acknowledges them after they were printed. Runs on the command's thread;
 * {@link ShareConsumer#wakeup} ends it.
 */
final class ShareConsumeLoop {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    /** A poll that starts just as records arrive fetches once more. Those beyond the count would count as delivered, so there are few polls. */
    private static final Duration POLL_TIMEOUT_WITH_COUNT = Duration.ofSeconds(10);

    private final ShareConsumer<byte[], byte[]> consumer;
    private final AcknowledgeType type;
    private final RecordFormatter formatter;
    private final PrintWriter out;
    private long remaining;

    /** @param count number of records after which the loop ends */
    ShareConsumeLoop(
            ShareConsumer<byte[], byte[]> consumer,
            AcknowledgeType type,
            long count,
            RecordFormatter formatter,
            PrintWriter out) {
        this.consumer = consumer;
        this.type = type;
        this.remaining = count;
        this.formatter = formatter;
        this.out = out;
    }

    void run(List<String> topics) {
        Duration timeout = remaining == Long.MAX_VALUE ? POLL_TIMEOUT : POLL_TIMEOUT_WITH_COUNT;
        consumer.subscribe(topics);
        try {
            while (remaining > 0) {
                consumer.poll(timeout).forEach(this::print);
                if (out.checkError()) {
                    return; // the reader of a pipe has ended, so the group gets the records again
                }
                commit();
            }
        } catch (WakeupException e) {
            out.flush();
        }
    }

    private void print(ConsumerRecord<byte[], byte[]> next) {
        if (remaining == 0) {
            consumer.acknowledge(next, AcknowledgeType.RELEASE);
            return;
        }
        formatter.print(next, out);
        remaining--;
        consumer.acknowledge(next, type);
    }

    private void commit() {
        for (Optional<KafkaException> error : consumer.commitSync().values()) {
            if (error.isPresent()) {
                throw error.get();
            }
        }
    }
}
