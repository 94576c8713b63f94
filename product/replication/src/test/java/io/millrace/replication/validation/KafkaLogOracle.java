package io.millrace.replication.validation;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse.RecordError;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.xerial.snappy.SnappyError;

/** Appends batches to Apache Kafka's own log, to compare its errors with ours. */
final class KafkaLogOracle implements AutoCloseable {
    private static final int HOUR_MS = 3_600_000;

    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final UnifiedLog log;

    KafkaLogOracle(Path directory, Map<String, String> config) {
        File partition = directory.resolve("t-0").toFile();
        if (!partition.mkdirs()) {
            throw new IllegalStateException("Cannot create the directory " + partition);
        }
        scheduler.startup();
        try {
            log = UnifiedLog.create(
                    partition,
                    new LogConfig(config),
                    0,
                    0,
                    scheduler,
                    new BrokerTopicStats(),
                    Time.SYSTEM,
                    HOUR_MS,
                    new ProducerStateManagerConfig(HOUR_MS, false),
                    HOUR_MS,
                    new LogDirFailureChannel(1),
                    true,
                    Optional.of(Uuid.randomUuid()));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** @param invalidRecords indexes of the records that Kafka reports as invalid */
    record Result(Errors error, List<Integer> invalidRecords) {}

    Result append(ByteBuffer batch, short produceVersion) {
        MemoryRecords records = MemoryRecords.readableRecords(batch);
        try {
            ProduceRequest.validateRecords(produceVersion, records);
            log.appendAsLeader(records, 0);
            return new Result(Errors.NONE, List.of());
        } catch (RecordValidationException rejected) {
            List<Integer> indexes = rejected.recordErrors().stream()
                    .map((RecordError error) -> error.batchIndex)
                    .toList();
            return new Result(Errors.forException(rejected.invalidException()), indexes);
        } catch (RuntimeException | IOException | SnappyError rejected) {
            return new Result(Errors.forException(rejected), List.of());
        }
    }

    @Override
    public void close() {
        log.close();
        try {
            scheduler.shutdown();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
