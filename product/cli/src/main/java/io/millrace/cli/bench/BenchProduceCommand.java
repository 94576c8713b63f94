package io.millrace.cli.bench;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace bench produce}. */
@Command(
        name = "produce",
        header = "Measure how many records a broker accepts, and how soon.",
        description = {
            "With --rate, the time of a record counts from when it was due, even if it was sent later. Without it, records also"
                    + " wait in the client, which keeps about 4 MB ready."
        },
        footer = """
            Examples:
              millrace bench produce --record-size 100
              millrace bench produce --rate 10000 --acks all --duration 60 --json\
            """)
final class BenchProduceCommand extends Measurement {
    private static final long MIN_BUFFER_BYTES = 4L << 20;
    private static final long MAX_BUFFER_BYTES = 64L << 20;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Records per second. Default: as many as the broker accepts.")
    int rate;

    @Option(
            names = "--acks",
            paramLabel = "ACKS",
            description = "all, 1 or 0, as in 'millrace produce'. Default: ${DEFAULT-VALUE}.")
    String acks = "all";

    @Option(
            names = "--batch-size",
            paramLabel = "BYTES",
            defaultValue = "16384",
            description = "Largest batch of records for a partition. Default: ${DEFAULT-VALUE}.")
    int batchBytes;

    @Option(
            names = "--compression",
            paramLabel = "TYPE",
            description = "none, gzip, snappy, lz4 or zstd. The values are random. Default: ${DEFAULT-VALUE}.")
    String compression = "none";

    /** Small without a rate, because a long queue in the client would count as latency. */
    private long bufferBytes() {
        long batches = 64L * batchBytes;
        return Math.max(rate == 0 ? MIN_BUFFER_BYTES : MAX_BUFFER_BYTES, Math.max(batches, 4L * options.recordBytes));
    }

    @Override
    void measure(String topic) {
        BenchOptions.require("--rate", rate, 0, BenchOptions.MAX_RATE);
        Map<String, Object> settings = Map.of(
                ProducerConfig.ACKS_CONFIG, acks,
                ProducerConfig.BATCH_SIZE_CONFIG, batchBytes,
                ProducerConfig.COMPRESSION_TYPE_CONFIG, compression,
                ProducerConfig.BUFFER_MEMORY_CONFIG, bufferBytes());
        long start = System.nanoTime();
        long from = start + options.period.warmup().toNanos();
        long until = from + options.period.duration().toNanos();
        var meter = new LoadMeter(from, until);
        try (KafkaProducer<byte[], byte[]> producer = producer(settings);
                var _ = LiveView.start(meter, err())) {
            var schedule = new SendSchedule(start, rate);
            byte[][] values = values();
            for (long i = 0; isRunning(); i++) {
                long due = schedule.dueNanos(i, System.nanoTime());
                if (due - until >= 0) {
                    break;
                }
                sleepUntil(due);
                byte[] value = values[(int) (i % values.length)];
                var _ = producer.send(new ProducerRecord<>(topic, value), (metadata, exception) -> {
                    if (exception == null) {
                        meter.record(value.length, due, System.nanoTime());
                    } else {
                        noteSendFailure(exception);
                    }
                });
            }
            producer.flush();
        }
        print(meter.summary(), "Produced", "Acknowledged after");
    }
}
