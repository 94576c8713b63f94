package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.standby.CopyMark;
import io.millrace.replication.validation.TestBatches;
import io.millrace.storage.AppendOutcome;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyRoleTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), 0, "t");

    private final List<Long> keptFrom = new ArrayList<>();
    private final CopyRole role = new CopyRole(
            new CopyMark(CopyMark.Role.WRITABLE, "source", 0, new CopyMark.Rewind(100, List.of(2L), true)),
            (_, offset) -> CompletableFuture.runAsync(() -> keptFrom.add(offset), Runnable::run));

    @TempDir
    private Path directory;

    private LogStore open() throws IOException {
        return LogDirectories.open(LogStoreConfig.of(directory), PreviousLogDirs.NONE);
    }

    private static AppendOutcome append(PartitionLog log, int leaderEpoch) {
        CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
        log.append(LogAppend.of(TestBatches.batch(1, 1), leaderEpoch, LogAppend.Origin.CLIENT, outcome::complete));
        return outcome.join();
    }

    @Test
    void truncatesALogOnceAfterItHasKeptTheRecords() throws IOException {
        try (LogStore logs = open()) {
            PartitionLog log = logs.open(ID, LogConfig.DEFAULTS).join();
            IntStream.range(0, 5).forEach(_ -> append(log, 99));

            assertThat(role.prepare(log).join().end().offset()).isEqualTo(2);
            assertThat(append(log, 99)).isInstanceOf(AppendOutcome.Refused.class);
            assertThat(append(log, 100)).isInstanceOf(AppendOutcome.Appended.class);
        }
        try (LogStore logs = open()) {
            PartitionLog log =
                    logs.open(ID, LogConfig.DEFAULTS).thenCompose(role::prepare).join();

            assertThat(log.end().offset()).isEqualTo(3);
            assertThat(log.lostEndOffset()).isNegative();
            assertThat(keptFrom).containsExactly(2L);
        }
    }

    @Test
    void leavesALogAloneThatWasRestartedAtALaterOffset() throws IOException {
        try (LogStore logs = open()) {
            PartitionLog log = logs.open(ID, LogConfig.DEFAULTS).join();
            log.restart(50).join();

            assertThat(role.prepare(log).join().end().offset()).isEqualTo(50);
        }
    }
}
