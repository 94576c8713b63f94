package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.collect.MoreCollectors;
import com.google.common.collect.Streams;
import io.millrace.protocol.RemovedRecordsId;
import io.millrace.replication.follower.RecordKeeper;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class ConflictingRecordsTest {
    private static final int BROKER = 1;
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");

    @Test
    void logsNoWarningIfTheLogIsDeletedBeforeItsRecordsAreCopied(@TempDir Path directory) throws Exception {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(ConflictingRecords.class);
        logger.addAppender(logged);
        logger.setLevel(Level.WARN);
        try (LogStore logs = LogDirectories.open(LogStoreConfig.of(directory.resolve("data")), PreviousLogDirs.NONE)) {
            PartitionLog log = logs.open(ID, LogConfig.DEFAULTS).join();
            append(log, TestBatches.batch(1, 1), LogAppend.Origin.CLIENT);
            logs.delete(ID).join();
            var keeper = new ConflictingRecords(
                    BROKER,
                    logs,
                    new UnknownLogs(logs, new DeletedTopicLogs(BROKER, logs)),
                    new ModelMetadata(new VirtualTime(), new Random(0)).new View()::image);

            assertThatThrownBy(() ->
                            keeper.keep(log, 0, RecordKeeper.Reason.CONFLICT).join())
                    .hasCauseInstanceOf(ReplicaNotAvailableException.class);
            assertThat(logged.list).isEmpty();
        } finally {
            logger.setLevel(null);
            logger.detachAppender(logged);
        }
    }

    /** Producers 1 and 2 commit behind the truncation. Producer 3 aborts there, and producer 4 begins there. */
    @Test
    void keepsTheEarlierRecordsOfATransactionThatEndsInTheRemovedPart(@TempDir Path directory) throws Exception {
        try (LogStore logs = LogDirectories.open(LogStoreConfig.of(directory.resolve("data")), PreviousLogDirs.NONE)) {
            PartitionLog log = logs.open(ID, LogConfig.DEFAULTS).join();
            write(log, 1, 0, "committed earlier");
            end(log, 1, ControlRecordType.COMMIT);
            write(log, 1, 1, "first half");
            write(log, 2, 0, "without a later record");
            write(log, 3, 0, "aborted");
            append(log, TestBatches.batch(3_000, 1), LogAppend.Origin.CLIENT);
            long truncation = log.end().offset();
            write(log, 1, 2, "second half");
            write(log, 4, 0, "later");
            end(log, 1, ControlRecordType.COMMIT);
            end(log, 2, ControlRecordType.COMMIT);
            end(log, 3, ControlRecordType.ABORT);
            end(log, 4, ControlRecordType.COMMIT);

            for (int attempt = 0; attempt < 2; attempt++) {
                keeper(logs).keepRewound(log, truncation, 1).join();
            }

            assertThat(values(logs, copy(logs)))
                    .containsExactly("first half", "without a later record", "aborted", "second half", "later");
        }
    }

    @Test
    void copyOfAReplicaThatWasBehindHasTheSameIdAndIsAPrefix(@TempDir Path directory) throws Exception {
        Map<Boolean, List<String>> values = new HashMap<>();
        Set<TopicIdPartition> ids = new HashSet<>();
        for (boolean isBehind : List.of(true, false)) {
            try (LogStore logs = LogDirectories.open(
                    LogStoreConfig.of(directory.resolve("data-" + isBehind)), PreviousLogDirs.NONE)) {
                PartitionLog log = logs.open(ID, LogConfig.DEFAULTS).join();
                write(log, 1, 0, "first half");
                write(log, 2, 0, "later");
                if (!isBehind) {
                    write(log, 1, 1, "second half");
                    end(log, 1, ControlRecordType.COMMIT);
                }
                keeper(logs).keepRewound(log, 1, 1).join();
                ids.add(copy(logs).partition());
                values.put(isBehind, values(logs, copy(logs)));
            }
        }

        assertThat(ids).singleElement().matches(id -> RemovedRecordsId.matches(id.topicId()));
        assertThat(values.get(true)).containsExactly("first half", "later");
        assertThat(values.get(false)).containsExactly("first half", "later", "second half");
        assertThat(Stream.generate(Uuid::randomUuid).limit(1_000)).noneMatch(RemovedRecordsId::matches);
    }

    private static ConflictingRecords keeper(LogStore logs) {
        var unknown = new UnknownLogs(logs, new DeletedTopicLogs(BROKER, logs));
        return new ConflictingRecords(
                BROKER, logs, unknown, new ModelMetadata(new VirtualTime(), new Random(0)).new View()::image);
    }

    private static PartitionLog copy(LogStore logs) {
        return logs.opened(
                        logs.stored().stream().filter(each -> !each.equals(ID)).collect(MoreCollectors.onlyElement()))
                .orElseThrow();
    }

    private static void write(PartitionLog log, long producerId, int sequence, String value) {
        var record = new SimpleRecord(Utils.utf8(value));
        append(
                log,
                MemoryRecords.withTransactionalRecords(
                                log.end().offset(), Compression.NONE, producerId, (short) 0, sequence, 0, record)
                        .buffer(),
                LogAppend.Origin.REPLICATION);
    }

    private static void end(PartitionLog log, long producerId, ControlRecordType outcome) {
        var marker = new EndTransactionMarker(outcome, 0);
        append(
                log,
                MemoryRecords.withEndTransactionMarker(log.end().offset(), 1, 0, producerId, (short) 0, marker)
                        .buffer(),
                LogAppend.Origin.REPLICATION);
    }

    private static void append(PartitionLog log, ByteBuffer batch, LogAppend.Origin origin) {
        CompletableFuture<AppendOutcome> appended = new CompletableFuture<>();
        log.append(LogAppend.of(batch, 0, origin, appended::complete));
        assertThat(appended.join()).isInstanceOf(AppendOutcome.Appended.class);
    }

    private static List<String> values(LogStore logs, PartitionLog log) {
        ByteBuffer batches = logs.repairs()
                .copy(log.partition(), log.localStartOffset(), log.end().offset())
                .join()
                .batches();
        return Streams.stream(MemoryRecords.readableRecords(batches).batches())
                .filter(batch -> !batch.isControlBatch())
                .flatMap(Streams::stream)
                .map(record -> Utils.utf8(record.value()))
                .toList();
    }
}
