package io.millrace.cli.bench;

import io.millrace.cli.command.CliException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace bench latency}. */
@Command(
        name = "latency",
        header = "Measure how soon a consumer gets a record after it was due to be sent.",
        footer = """
            Examples:
              millrace bench latency
              millrace bench latency --rate 10000 --duration 60 --json\
            """)
final class BenchLatencyCommand extends Measurement {
    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Records per second. Default: ${DEFAULT-VALUE}.")
    int rate;

    @Override
    void measure(String topic) {
        BenchOptions.require("--rate", rate, 1, BenchOptions.MAX_RATE);
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of(ProducerConfig.LINGER_MS_CONFIG, 0));
                KafkaConsumer<byte[], byte[]> consumer = consumer(topic)) {
            consumer.seekToEnd(consumer.assignment());
            consumer.assignment().forEach(consumer::position); // finds the ends before the first record is sent
            long start = System.nanoTime();
            long from = start + options.period.warmup().toNanos();
            long until = from + options.period.duration().toNanos();
            var meter = new LoadMeter(from, until);
            var sent = new AtomicLong(Long.MAX_VALUE);
            Thread sender = Thread.ofPlatform()
                    .name("bench-producer")
                    .start(() -> sent.set(send(producer, topic, new SendSchedule(start, rate), until)));
            try (var _ = LiveView.start(meter, err())) {
                consume(consumer, meter, sent, until + TimeUnit.MILLISECONDS.toNanos(timeoutMs()));
            } finally {
                sender.interrupt();
            }
            print(meter.summary(), "Delivered", "Delivered after");
        }
    }

    /** Returns how many records were sent. */
    private long send(KafkaProducer<byte[], byte[]> producer, String topic, SendSchedule schedule, long until) {
        byte[] template = values()[0];
        long count = 0;
        while (!Thread.currentThread().isInterrupted() && isRunning()) {
            long due = schedule.dueNanos(count, System.nanoTime());
            if (due - until >= 0) {
                break;
            }
            sleepUntil(due);
            byte[] value = template.clone();
            SentTime.write(value, due);
            try {
                var _ = producer.send(new ProducerRecord<>(topic, value), (_, failure) -> noteSendFailure(failure));
            } catch (KafkaException | IllegalStateException e) {
                noteSendFailure(e);
            }
            count++;
        }
        return count;
    }

    private void consume(KafkaConsumer<byte[], byte[]> consumer, LoadMeter meter, AtomicLong sent, long giveUpNanos) {
        long received = 0;
        while (received < sent.get() && isRunning()) {
            if (System.nanoTime() - giveUpNanos >= 0) {
                throw CliException.failed(
                        "Not all records were delivered in time, so the latency is unknown. Run 'millrace doctor' and 'millrace quota list', lower --rate, or wait longer with --timeout.");
            }
            var records = consumer.poll(Duration.ofMillis(100));
            long now = System.nanoTime();
            for (ConsumerRecord<byte[], byte[]> each : records) {
                received++;
                if (each.value() != null && each.value().length >= SentTime.BYTES) {
                    meter.record(each.value().length, SentTime.read(each.value()), now);
                }
            }
        }
    }
}
