package io.millrace.queues.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.broker.api.BrokerFixture;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.delivery.Redrive;
import io.millrace.replication.partition.Partition;
import io.millrace.security.acl.Authorizer;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.partition.SegmentedLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharePartitionTest {
    private static final ShareState STORED = new ShareState(0, 0, 0, 2, 0, 0, 0, List.of(), Redrives.NONE);

    private final List<ShareStateRequest.Write> writes = new ArrayList<>();

    @Test
    void fencesAFailedRedriveWhenItLoadsTheStateAgain(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            var key = new SharePartitionKey("g", broker.create("t", 1), 0);
            broker.produce("t", 0, "a", "b");
            Partition partition = broker.partition("t", 0);
            var partitions = new SharePartitions(environment(broker), StateBudget.unlimited(StateKind.SHARE_SESSIONS));
            var redrive =
                    new Redrive(Uuid.ONE_UUID, 0, List.of(new ListDeadLettersCall.Letter(0, 0)), Set.of(0L), false);
            assertThat(partitions.open(key, partition).redrive(redrive)).isCompletedExceptionally();
            assertThat(writes).hasSize(1);

            assertThat(partitions.open(key, partition).isLoaded()).isTrue();

            assertThat(writes).extracting(ShareStateRequest.Write::startOffset).containsExactly(0L, 2L);
            assertThat(writes.getLast().redrives().epoch())
                    .isGreaterThan(writes.getFirst().redrives().epoch());
        }
    }

    @Test
    void keepsTheRecordsOfAGroupThatLagsInThePageCache(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            var key = new SharePartitionKey("g", broker.create("t", 1), 0);
            broker.produce("t", 0, "a", "b", "c", "d");
            Partition partition = broker.partition("t", 0);
            var partitions = new SharePartitions(environment(broker), StateBudget.unlimited(StateKind.SHARE_SESSIONS));
            SharePartition share = partitions.open(key, partition);
            assertThat(share.isLoaded()).isTrue();

            share.acquire("member", 1 << 20, 1, true, false).release();

            SegmentedLog log = ((RelocatableLog) Objects.requireNonNull(partition.logIfOpen())).current();
            assertThat(log.state().readers().lowest(0)).isEqualTo(STORED.startOffset());
        }
    }

    /** The first write times out. */
    private CompletableFuture<ShareStateResult> submit(ShareStateRequest request) {
        if (request instanceof ShareStateRequest.Write write) {
            writes.add(write);
            return CompletableFuture.completedFuture(
                    writes.size() == 1 ? ShareStateResult.failed(Errors.NETWORK_EXCEPTION) : ShareStateResult.DONE);
        }
        return CompletableFuture.completedFuture(ShareStateResult.of(STORED));
    }

    /** Runs everything on the calling thread, and no timers. */
    private ShareEnvironment environment(BrokerFixture broker) {
        return new ShareEnvironment(
                this::submit,
                broker.coordinators,
                broker.replicas.reads(),
                broker.cluster.metadata::image,
                ShareGroupSettings.Defaults.of(EffectiveConfig.staticValues(StaticConfig.EMPTY)),
                () -> new Timestamps(1, 1),
                (_, _) -> () -> {},
                Runnable::run,
                Runnable::run,
                Authorizer.notEnforced(),
                (_, _) -> {},
                _ -> 1 << 20,
                new DeadLetterCounts());
    }
}
