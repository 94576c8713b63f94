package io.millrace.cli.bench;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace bench consume}. */
@Command(
        name = "consume",
        header = "Measure how fast one consumer reads a topic.",
        description = "Reads the topic from its start, again and again. A new topic is filled first.",
        footer = """
            Examples:
              millrace bench consume
              millrace bench consume --topic orders --duration 30\
            """)
final class BenchConsumeCommand extends Measurement {
    private static final int MAX_MEGABYTES = 1_000_000;

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            defaultValue = "500",
            description = "Size of the data in the new topic. Default: ${DEFAULT-VALUE}.")
    int megabytes;

    @Override
    void measure(String topic) {
        BenchOptions.require("--megabytes", megabytes, 1, MAX_MEGABYTES);
        if (options.topic == null) {
            fill(topic);
            requireRunning();
        }
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(topic)) {
            consumer.seekToBeginning(consumer.assignment());
            long from = System.nanoTime() + options.period.warmup().toNanos();
            long until = from + options.period.duration().toNanos();
            var meter = new LoadMeter(from, until);
            try (var _ = LiveView.start(meter, err())) {
                consume(consumer, meter, until);
            }
            print(meter.summary(), "Consumed", "");
        }
    }

    private void consume(KafkaConsumer<byte[], byte[]> consumer, LoadMeter meter, long until) {
        Map<?, Long> ends = consumer.endOffsets(consumer.assignment());
        while (System.nanoTime() - until < 0 && !isStopped()) {
            var records = consumer.poll(Duration.ofMillis(100));
            long now = System.nanoTime();
            for (ConsumerRecord<byte[], byte[]> each : records) {
                meter.record(Math.max(0, each.serializedKeySize()) + Math.max(0, each.serializedValueSize()), now, now);
            }
            if (consumer.assignment().stream()
                    .allMatch(each -> consumer.position(each) >= ends.getOrDefault(each, 0L))) {
                consumer.seekToBeginning(consumer.assignment());
            }
        }
    }

    private void fill(String topic) {
        try (KafkaProducer<byte[], byte[]> producer =
                producer(Map.of(ProducerConfig.BATCH_SIZE_CONFIG, 256 << 10, ProducerConfig.LINGER_MS_CONFIG, 10))) {
            byte[][] values = values();
            long count = Math.max(1, megabytes * 1_000_000L / options.recordBytes);
            for (long i = 0; i < count && isRunning(); i++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, values[(int) (i % values.length)]),
                        (_, failure) -> noteSendFailure(failure));
            }
            producer.flush();
        }
    }
}
