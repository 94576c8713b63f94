package io.millrace.migration.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.millrace.migration.MigrationBroker;
import io.millrace.migration.SilentListener;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the backup of a cluster which is too busy for a consistent one fails. */
class IncompleteBackupTest {
    private static final ClusterSnapshot SNAPSHOT = new ClusterSnapshot(
            List.of(),
            List.of(new PartitionRange(new TopicPartition("state", 0), 0, 3, true)),
            List.of(),
            ClusterPolicies.NONE);

    private final TransferWarnings warnings = new TransferWarnings(new SilentListener());

    private TransferReport report() {
        return new TransferReport("Saved", new BatchCounts(), SNAPSHOT, warnings, false);
    }

    @Test
    void failsOnlyIfCompactionOvertakesEveryRound() {
        var workers = new PartitionWorkers(new SilentListener());
        var rounds = new AtomicInteger();

        BackupRun.saveCompacted(SNAPSHOT, () -> SNAPSHOT, (_, _) -> rounds.incrementAndGet() == 5, workers, warnings);
        assertThat(report().hasFailed()).isFalse();

        BackupRun.saveCompacted(SNAPSHOT, () -> SNAPSHOT, (_, _) -> false, workers, warnings);
        assertThat(report().hasFailed()).isTrue();
        assertThat(report().lines()).anyMatch(line -> line.contains("compaction keeps overtaking it: state."));
    }

    @Test
    void failsIfTransactionsNeverPauseAndTheCutIsRefused(@TempDir Path data) throws IOException {
        try (var broker = new MigrationBroker(data, Map.of("transaction.state.log.num.partitions", "1"));
                var producer = broker.producer(Map.of("transactional.id", "busy"))) {
            broker.create("state", 1, Map.of());
            producer.initTransactions();
            Supplier<ClusterSnapshot> duringACommit = () -> {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("state", "a"));
                producer.commitTransaction();
                return SNAPSHOT;
            };
            CommitCut refused = _ -> {
                throw new ClusterAuthorizationException("not allowed");
            };

            ConsistentSnapshot.take(broker.logs().admin(), duringACommit, refused, Duration.ZERO, warnings);
            assertThat(report().hasFailed()).isTrue();
            assertThat(report().lines()).anyMatch(line -> line.contains("in only some of their partitions"));

            ConsistentSnapshot.take(broker.logs().admin(), duringACommit, cut -> cut, Duration.ZERO, warnings);
            assertThat(report().hasFailed()).isFalse();
        }
    }

    @Test
    void noticesTransactionsThatTheUserMayNotList(@TempDir Path data) throws IOException {
        try (var broker = new MigrationBroker(data, Map.of("transaction.state.log.num.partitions", "1"));
                var producer = broker.producer(Map.of("transactional.id", "hidden"))) {
            broker.create("state", 1, Map.of());
            producer.initTransactions();
            Admin admin = broker.logs().admin();
            Admin restricted = Reflection.newProxy(
                    Admin.class,
                    (_, method, arguments) -> method.getName().equals("listTransactions")
                            ? admin.listTransactions(
                                    new ListTransactionsOptions().filterProducerIds(List.of(Long.MAX_VALUE)))
                            : method.invoke(admin, arguments));
            Supplier<ClusterSnapshot> duringACommit = () -> {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("state", "a"));
                producer.commitTransaction();
                return SNAPSHOT;
            };
            CommitCut refused = _ -> {
                throw new ClusterAuthorizationException("not allowed");
            };

            ConsistentSnapshot.take(restricted, duringACommit, refused, Duration.ZERO, warnings);
            assertThat(report().hasFailed()).isTrue();
            assertThat(report().lines()).anyMatch(line -> line.contains("lacks Describe on their transactional ids"));

            ConsistentSnapshot.take(restricted, () -> SNAPSHOT, refused, Duration.ofMinutes(1), warnings);
            assertThat(report().hasFailed()).isFalse();
        }
    }
}
