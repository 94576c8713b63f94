package io.millrace.quorum.ratis;

import static io.millrace.quorum.ratis.TestQuorum.apply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.quorum.local.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("system")
class QuorumRecoveryTest {
    @TempDir
    private Path directory;

    private TestQuorum group = new TestQuorum(Path.of(""));

    private void startTwoBrokers() throws Exception {
        group = new TestQuorum(directory);
        RatisMetadataLog first = group.create(0, ClusterImage.EMPTY);
        apply(first, new CreateCluster(group.settings(0).identity().clusterId(), 3));
        group.join(1);
        for (int id = 0; id < 2; id++) {
            RatisSettings settings = group.settings(id);
            Uuid directoryId = settings.identity().directoryId();
            apply(first, new AdmitBroker(id, directoryId, settings.advertised(), null, FeatureLevelRange.KNOWN));
            apply(first, new RegisterBroker(new BrokerRegistration(id, directoryId, 0, List.of(), null, false)));
        }
        ClusterFile.create(group.metaDirectory(1), group.settings(1).identity().clusterId(), 0);
    }

    @AfterEach
    void closeGroup() {
        group.close();
    }

    @Test
    void recoversAllAcknowledgedChangesAndAcceptsNewBrokers() throws Exception {
        startTwoBrokers();
        apply(group.log(1), new AllocateProducerIds(0, 1000));
        group.kill(0);
        group.kill(1);
        QuorumRecovery recovery = QuorumRecovery.plan(group.metaDirectory(1));
        assertThat(recovery.before().nextProducerId()).isEqualTo(1000);
        recovery.recover();
        RatisMetadataLog alone = restart(1);
        assertThat(alone.latest().get(60, TimeUnit.SECONDS)).isEqualTo(recovery.after());
        group.join(2);
        apply(group.log(2), new AllocateProducerIds(1, 1));
        assertThat(group.awaitSameImage().nextProducerId())
                .as("skips those of lost brokers")
                .isEqualTo(1_000_001_001);
    }

    @Test
    void ignoresATornWrite() throws Exception {
        startTwoBrokers();
        apply(group.log(1), new AllocateProducerIds(0, 1000));
        group.kill(0);
        group.log(1).close();
        TestQuorum.tearLastWrite(group.metaDirectory(1));
        QuorumRecovery recovery = QuorumRecovery.plan(group.metaDirectory(1));
        assertThat(recovery.before().nextProducerId()).isEqualTo(1000);
        recovery.recover();
        assertThat(group.start(1).latest().get(60, TimeUnit.SECONDS)).isEqualTo(recovery.after());
    }

    @Test
    void completesAnInterruptedRecovery() throws Exception {
        startTwoBrokers();
        apply(group.log(1), new AllocateProducerIds(0, 1000));
        group.kill(0);
        group.kill(1);
        Path metaDirectory = group.metaDirectory(1);
        QuorumRecovery interrupted = QuorumRecovery.plan(metaDirectory);
        interrupted.recover();
        Path newFiles = Files.createDirectory(metaDirectory.resolve("recovery"));
        Files.move(RatisProperties.storage(metaDirectory), RatisProperties.storage(newFiles));
        assertThatThrownBy(() -> group.start(1))
                .hasMessageContainingAll(metaDirectory.toString(), "Run it again with --execute");
        QuorumRecovery.plan(metaDirectory).recover();
        assertThat(restart(1).latest().get(60, TimeUnit.SECONDS)).isEqualTo(interrupted.after());
    }

    private RatisMetadataLog restart(int broker) throws IOException {
        group.restart(broker);
        return group.log(broker);
    }

    @Test
    void rejectsARunningBroker() throws Exception {
        startTwoBrokers();
        assertThatThrownBy(() -> QuorumRecovery.plan(group.metaDirectory(1))).hasMessage("The broker is running");
    }

    @Test
    void rejectsAStandAloneBroker() {
        assertThatThrownBy(() -> QuorumRecovery.plan(directory))
                .hasMessageContaining("does not have the metadata of a cluster");
    }
}
