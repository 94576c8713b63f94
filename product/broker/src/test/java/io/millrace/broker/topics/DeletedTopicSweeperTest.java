package io.millrace.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.protocol.KeptTopicName;
import io.millrace.storage.KeptLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedTopicSweeperTest {
    private static final Path DISK = Path.of("disk");
    private static final DeletedTopicRetention RETENTION = new DeletedTopicRetention(_ -> 1_000, Long.MAX_VALUE);

    private final Map<TopicIdPartition, Long> sizes = new HashMap<>();
    private final Map<Path, Long> needed = new HashMap<>();
    private final List<String> freed = new CopyOnWriteArrayList<>();
    private TestCluster cluster;
    private DeletedTopicSweeper sweeper;

    private final class Logs implements KeptLogs {
        @Override
        public CompletableFuture<Void> rename(TopicIdPartition from, TopicIdPartition to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<TopicIdPartition, Long> sizes(Path directory) {
            return sizes;
        }

        @Override
        public Map<Uuid, Long> topicSizes() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<TopicIdPartition, Long> unknownSizes() {
            return Map.of();
        }

        @Override
        public List<Path> returned() {
            return List.of();
        }

        @Override
        public Map<Path, Long> neededBytes() {
            return needed;
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory);
        sweeper = new DeletedTopicSweeper(0, cluster.metadata, new Logs(), RETENTION, (topic, _) -> freed.add(topic));
        delete("elsewhere", 10, 0);
        delete("older", 20, 100);
        delete("old", 30, 100);
        delete("new", 40, 100);
    }

    @AfterEach
    void stop() {
        sweeper.close();
        cluster.close();
    }

    private void delete(String topic, long timeMs, long bytes) {
        Uuid id = cluster.create(topic, 1);
        cluster.apply(new KeepDeletedTopic(id, timeMs, Long.MAX_VALUE));
        sizes.put(KeptTopicName.of(id, 0), bytes);
    }

    private Set<String> keptAfterSweep(long nowMs) {
        sweeper.sweep(nowMs).join();
        return cluster.metadata.image().deleted().idsByName().keySet();
    }

    @Test
    void expiresTopicsAfterTheRetentionTime() {
        assertThat(keptAfterSweep(1_009)).hasSize(4);
        assertThat(keptAfterSweep(1_030)).containsExactly("new");
    }

    @Test
    void freesTheOldestTopicsOfADiskAsFarAsItNeeds() {
        needed.put(DISK, 101L);

        assertThat(keptAfterSweep(50)).containsExactlyInAnyOrder("elsewhere", "new");
        assertThat(freed).containsExactlyInAnyOrder("older", "old");
    }
}
