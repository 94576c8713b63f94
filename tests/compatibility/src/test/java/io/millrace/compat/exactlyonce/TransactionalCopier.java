package io.millrace.compat.exactlyonce;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedProgram;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * An application that copies records from one topic to another, with results and offsets in one transaction. If a transaction fails it is
 * aborted; if that fails too, consumer and producer are replaced. Some transactions are aborted on purpose. Uses only methods that
 * kafka-clients 3.9 has.
 */
final class TransactionalCopier {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private final JavaClients clients;
    private final String input;
    private final String output;
    private final String group;
    private final String transactionalId;
    private final String protocol;
    private final Random random = new Random();
    private volatile boolean stopped;
    private boolean hasAbortedRecords;

    private TransactionalCopier(List<String> arguments) {
        clients = new JavaClients(arguments.get(0));
        input = arguments.get(1);
        output = arguments.get(2);
        group = arguments.get(3);
        transactionalId = arguments.get(4);
        protocol = arguments.get(5);
    }

    /** Arguments: {@code bootstrap input output group transactional.id group.protocol}. Runs until SIGTERM. */
    public static void main(String[] arguments) {
        StartedProgram.endWithParent();
        var copier = new TransactionalCopier(List.of(arguments));
        var thread = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> copier.stop(thread)));
        while (!copier.stopped) {
            try {
                copier.copyUntilStopped();
            } catch (KafkaException | IllegalStateException e) {
                log("restarting the clients: " + e);
            }
        }
    }

    private void stop(Thread thread) {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void log(String line) {
        System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + line);
    }

    private KafkaConsumer<String, String> consumer() {
        var config = new HashMap<String, Object>(Map.of(
                "group.id",
                group,
                "group.protocol",
                protocol,
                "isolation.level",
                "read_committed",
                "max.poll.records",
                100,
                "reconnect.backoff.max.ms",
                200L));
        if (protocol.equals("classic")) {
            config.put("session.timeout.ms", ClientProcesses.SESSION_MS);
            config.put("heartbeat.interval.ms", 500);
        }
        return clients.consumer(config);
    }

    private KafkaProducer<String, String> producer() {
        return clients.producer(Map.of(
                "transactional.id",
                transactionalId,
                "transaction.timeout.ms",
                10_000,
                "max.block.ms",
                120_000L,
                "reconnect.backoff.max.ms",
                200L));
    }

    private void copyUntilStopped() {
        try (var consumer = consumer();
                var producer = producer()) {
            producer.initTransactions();
            consumer.subscribe(List.of(input));
            log("ready");
            while (!stopped) {
                var records = consumer.poll(POLL_TIMEOUT);
                if (!records.isEmpty() && !copy(records, consumer, producer)) {
                    rewind(consumer);
                }
            }
        }
    }

    /** Copies the records in one transaction. Returns whether it was committed. */
    private boolean copy(
            ConsumerRecords<String, String> records,
            KafkaConsumer<String, String> consumer,
            KafkaProducer<String, String> producer) {
        boolean abort = !hasAbortedRecords || random.nextInt(8) == 0;
        try {
            producer.beginTransaction();
            for (var record : records) {
                long number = record.offset();
                int partition = CopyResults.outputPartition(record.partition(), number);
                var value = abort ? CopyResults.ABORTED : Long.toString(number);
                var _ = producer.send(
                        new ProducerRecord<>(output, partition, Integer.toString(record.partition()), value));
            }
            producer.sendOffsetsToTransaction(nextOffsets(records), consumer.groupMetadata());
            if (!abort) {
                producer.commitTransaction();
                return true;
            }
            if (!hasAbortedRecords) {
                producer.flush(); // an abort drops the records that are not sent yet
                hasAbortedRecords = true;
            }
        } catch (KafkaException e) {
            log("aborting the transaction: " + e);
        }
        producer.abortTransaction();
        return false;
    }

    private static Map<TopicPartition, OffsetAndMetadata> nextOffsets(ConsumerRecords<String, String> records) {
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        records.forEach(record -> offsets.put(
                new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1)));
        return offsets;
    }

    /** Returns to the committed offsets, to read the records of an aborted transaction again. */
    private static void rewind(KafkaConsumer<String, String> consumer) {
        var assigned = consumer.assignment();
        consumer.committed(assigned).forEach((partition, offset) -> {
            if (offset == null) {
                consumer.seekToBeginning(List.of(partition));
            } else {
                consumer.seek(partition, offset);
            }
        });
    }
}
