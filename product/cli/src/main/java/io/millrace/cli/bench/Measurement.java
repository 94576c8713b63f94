package io.millrace.cli.bench;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A subcommand that puts load on one topic with Kafka's Java clients, and reports what it measured. */
abstract class Measurement extends LoadCommand {
    private static final int VALUES = 64;

    @Mixin
    BenchOptions options = new BenchOptions();

    private final AtomicReference<@Nullable Exception> sendFailure = new AtomicReference<>();

    /** Measures with the topic. */
    abstract void measure(String topic);

    @Override
    final void checkOptions() {
        // Options before the subcommand would be ignored, also the address of the cluster.
        var misplaced = commandLine().getParent().getParseResult().matchedOptions();
        if (!misplaced.isEmpty()) {
            throw CliException.usage("Write " + misplaced.getFirst().longestName() + " after '"
                    + commandLine().getCommandName() + "', not before it.");
        }
        options.check();
    }

    @Override
    final void run(Admin admin) {
        String topic = options.topic;
        if (topic != null) {
            AdminCommand.await(
                    admin.describeTopics(List.of(topic)).topicNameValues().get(topic),
                    UnknownTopicOrPartitionException.class,
                    new CliException(ExitCode.NOT_FOUND, "There is no topic " + topic + '.'));
            measure(topic);
            return;
        }
        withTopic(
                admin,
                new NewTopic(BenchTopic.randomName(), Optional.of(options.partitions), Optional.empty()),
                created -> measure(created.name()));
    }

    final KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> config = client.connect();
        config.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, Math.max(1 << 20, 2 * options.recordBytes));
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, Math.max(64L << 20, 4L * options.recordBytes));
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, client.timeoutMs());
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, client.timeoutMs() + 1000);
        config.putAll(settings);
        return new KafkaProducer<>(client.withUserProperties(config));
    }

    /** Returns a consumer of all partitions of the topic. */
    final KafkaConsumer<byte[], byte[]> consumer(String topic) {
        Map<String, Object> config = client.connect();
        config.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        var consumer = new KafkaConsumer<byte[], byte[]>(client.withUserProperties(config));
        consumer.assign(consumer.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList());
        return consumer;
    }

    /** Returns random values, which do not compress. The first bytes of each can be replaced by a {@link SentTime}. */
    final byte[][] values() {
        Random random = new Random(1);
        byte[][] values = new byte[VALUES][options.recordBytes];
        for (byte[] value : values) {
            random.nextBytes(value);
        }
        return values;
    }

    /** Keeps the first failure, which ends the measurement. Safe for any thread. */
    final void noteSendFailure(@Nullable Exception failure) {
        if (failure != null) {
            sendFailure.compareAndSet(null, failure);
        }
    }

    final boolean isRunning() {
        return sendFailure.get() == null && !isStopped();
    }

    /** A result without the failed or remaining records would look too good. */
    final void requireRunning() {
        if (isStopped()) {
            throw CliException.failed("Stopped before the end of the measurement.");
        }
        Exception failure = sendFailure.get();
        if (failure instanceof TimeoutException) {
            throw CliException.failed(
                    "A record was not acknowledged in time. Run 'millrace doctor' and 'millrace quota list', lower the load, or wait longer with --timeout. The client reports: "
                            + failure.getMessage(),
                    failure);
        }
        if (failure != null) {
            throw CliException.failed("The broker rejected a record: " + failure.getMessage(), failure);
        }
    }

    static void sleepUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    /** @param latencyOf what the latency is that of, as the start of a line */
    final void print(LoadSummary summary, String verb, String latencyOf) {
        requireRunning();
        if (summary.records() == 0) {
            throw CliException.failed("No record was " + verb.toLowerCase(Locale.ROOT) + " in the measured time.");
        }
        if (json) {
            printJson(summary.json(!latencyOf.isEmpty()));
        } else {
            print(verb + ' ' + summary.throughput() + '\n');
            if (!latencyOf.isEmpty()) {
                print(latencyOf + ": " + summary.latency().text() + '\n');
            }
        }
    }

    /** Time limit for the responses of the last records. */
    final int timeoutMs() {
        return client.timeoutMs() + (int) ClientOptions.STOP_TIMEOUT.toMillis();
    }
}
