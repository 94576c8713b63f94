package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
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
            CompletableFuture<AppendOutcome> appended = new CompletableFuture<>();
            log.append(LogAppend.of(TestBatches.batch(1, 1), 0, LogAppend.Origin.CLIENT, appended::complete));
            assertThat(appended.join()).isInstanceOf(AppendOutcome.Appended.class);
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
}
