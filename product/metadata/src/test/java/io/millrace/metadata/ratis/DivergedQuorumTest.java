package io.millrace.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.FeatureLevel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("system")
class DivergedQuorumTest {
    @Test
    void failsWhenALeaderElectedByAnOlderCopyContradictsCommittedEntries(@TempDir Path directory) throws Exception {
        try (TestQuorum group = new TestQuorum(directory)) {
            RatisMetadataLog intact = group.createCluster(FeatureLevel.LATEST);
            group.join(1, 2);
            group.awaitSameImage();
            group.kill(2);
            Path older = directory.resolve("older");
            TestQuorum.copy(group.metaDirectory(1), older);
            for (int i = 0; i < 40; i++) {
                group.allocate(0);
            }
            group.isolate(0);
            group.kill(1);
            group.useDirectory(1, older);
            group.restart(1);
            group.restart(2);
            assertThat(group.allocate(1)).isZero();
            // A pause of the machine may have caused elections in the first history.
            while (term(group, 1) <= term(group, 0)) {
                for (int broker = 1; broker <= 2; broker++) {
                    group.kill(broker);
                    group.restart(broker);
                }
                group.allocate(1);
            }

            group.heal();

            assertThat(intact.failure().get(60, TimeUnit.SECONDS))
                    .hasStackTraceContaining("The cluster has lost metadata that this broker has");
            assertThat(intact.image().nextProducerId()).isEqualTo(40);
        }
    }

    private static long term(TestQuorum group, int broker) {
        return group.division(broker).getInfo().getCurrentTerm();
    }
}
