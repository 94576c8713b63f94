package io.millrace.broker.cluster.logdir;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.PartitionImage;
import io.millrace.quorum.local.LocalMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingLogDirsTest {
    private static final Uuid TOPIC = new Uuid(7, 7);

    private static void apply(LocalMetadataLog metadata, MetadataCommand command) {
        metadata.submit(command).join();
    }

    private static void register(LocalMetadataLog metadata, boolean fenced) {
        apply(metadata, new RegisterBroker(new BrokerRegistration(0, Uuid.randomUuid(), 0, List.of(), null, fenced)));
    }

    @Test
    void brokerDoesNotLeadPartitionsWithoutLog(@TempDir Path directory) throws IOException {
        try (LocalMetadataLog metadata = LocalMetadataLog.open(directory)) {
            apply(metadata, new CreateCluster(new Uuid(9, 9), FeatureLevel.LATEST));
            register(metadata, false);
            apply(metadata, new CreateTopic("t", TOPIC, List.of(List.of(0), List.of(0)), Map.of()));
            register(metadata, true);
            assertThat(MissingLogDirs.report(metadata, 0, Set.of(new TopicIdPartition(TOPIC, 1, "t"))))
                    .isTrue();
            register(metadata, false);
            assertThat(metadata.image().topic("t").orElseThrow().partitions())
                    .extracting(PartitionImage::leader)
                    .containsExactly(PartitionImage.NO_LEADER, 0);
        }
    }
}
