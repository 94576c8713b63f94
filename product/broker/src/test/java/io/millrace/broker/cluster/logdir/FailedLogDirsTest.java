package io.millrace.broker.cluster.logdir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.load.LoadReport;
import io.millrace.quorum.local.LocalMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedLogDirsTest implements LogDirStatus {
    private static final Uuid NODE = new Uuid(5, 5);
    private static final Path GOOD = Path.of("/good");
    private static final Path BAD = Path.of("/bad");

    private final Set<Path> failed = ConcurrentHashMap.newKeySet();
    private final List<List<Uuid>> reports = new ArrayList<>();
    private final LocalMetadataLog metadata;

    FailedLogDirsTest(@TempDir Path directory) throws IOException {
        metadata = LocalMetadataLog.open(directory);
    }

    @Override
    public List<Path> directories() {
        return List.of(GOOD, BAD);
    }

    @Override
    public Set<Path> failed() {
        return failed;
    }

    @Override
    public Uuid id(Path directory) {
        return LogDirStatus.derivedId(NODE, directory);
    }

    /** The partitions with odd numbers are in the directory that fails. */
    @Override
    public boolean isOffline(String topic, int partition) {
        return !failed.isEmpty() && partition % 2 == 1;
    }

    @Override
    public LoadReport load(ClusterImage image) {
        return new LoadReport(0, -1, 0, List.of(), Map.of());
    }

    @Override
    public Set<TopicIdPartition> stored() {
        return Set.of();
    }

    @BeforeEach
    void registerBrokersAndCreateTopic() {
        apply(new CreateCluster(new Uuid(9, 9), FeatureLevel.LATEST));
        for (int id = 0; id < 2; id++) {
            apply(new RegisterBroker(new BrokerRegistration(
                    id,
                    Uuid.ZERO_UUID,
                    0,
                    List.of(),
                    null,
                    FeatureLevelRange.KNOWN,
                    List.of(LogDirStatus.derivedId(NODE, GOOD), LogDirStatus.derivedId(NODE, BAD)),
                    BrokerState.UNFENCED)));
        }
        apply(new CreateTopic("t", new Uuid(7, 7), List.of(List.of(0, 1), List.of(0, 1)), Map.of()));
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    private void apply(MetadataCommand command) {
        metadata.submit(command).join();
    }

    private List<Integer> leaders() {
        return metadata.image().topic("t").orElseThrow().partitions().stream()
                .map(PartitionImage::leader)
                .toList();
    }

    private long brokerEpoch() {
        return Objects.requireNonNull(metadata.image().brokers().get(0)).epoch();
    }

    @Test
    void movesLeadershipOfPartitionsInFailedDirectoryOnly() {
        FailedLogDirs logDirs = new FailedLogDirs(0, metadata, this, reports::add);
        logDirs.tick(metadata.image());
        assertThat(reports).isEmpty();
        failed.add(BAD);
        logDirs.tick(metadata.image());
        await().until(() -> !reports.isEmpty());
        assertThat(reports).containsExactly(List.of(LogDirStatus.derivedId(NODE, BAD)));
        assertThat(leaders()).containsExactly(0, 0);
        apply(new MarkDirectoriesOffline(0, brokerEpoch(), reports.getFirst()));
        assertThat(leaders()).containsExactly(0, 1);
        logDirs.tick(metadata.image());
        assertThat(reports).hasSize(1);
    }
}
