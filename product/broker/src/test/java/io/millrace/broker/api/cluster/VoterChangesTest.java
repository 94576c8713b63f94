package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.controller.QuorumState;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VoterChangesTest {
    private static final Uuid DIRECTORY = new Uuid(3, 3);

    /**
     * The broker is an observer because there are enough voters. Success would be misleading, since nothing changes.
     */
    @Test
    void rejectsAddingObserverThatIsAlreadyEligible(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory)) {
            cluster.apply(new AdmitBroker(3, DIRECTORY, "h:1", null, FeatureLevelRange.KNOWN));
            QuorumState quorum = new QuorumState(0, 1, 1, List.of(new QuorumState.Member(3, DIRECTORY, false, 1, 0)));
            VoterChanges changes = new VoterChanges(cluster.metadata, () -> CompletableFuture.completedFuture(quorum));
            assertThat(changes.setEligible(new VoterChanges.Voter(3, DIRECTORY), true)
                            .get(60, TimeUnit.SECONDS)
                            .error())
                    .isEqualTo(Errors.INVALID_REQUEST);
        }
    }
}
