package io.millrace.broker.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaLoadMeterTest {
    @Test
    void reportsSizeTrafficAndSpaceWithoutOpeningALog(@TempDir Path directory) throws Exception {
        Uuid topic;
        ClusterImage image;
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            topic = broker.create("t", 2);
            broker.produce("t", 1, "value");
            image = broker.cluster.metadata.image();
        }
        try (LogStore logs = LogDirectories.open(LogStoreConfig.of(directory.resolve("data")), PreviousLogDirs.NONE)) {
            Replicas replicas = new Replicas(0, logs, (_, _) -> TopicSettings.DEFAULTS);
            replicas.changed(ClusterImage.EMPTY, image, ImageDelta.between(ClusterImage.EMPTY, image));
            AtomicLong nanos = new AtomicLong();
            ReplicaLoadMeter meter = new ReplicaLoadMeter(logs, replicas, nanos::get);
            Objects.requireNonNull(replicas.partition("t", 1)).traffic().sent(3_000_000, 1);
            nanos.set(3_000_000_000_000L);

            LoadReport report = meter.measure(image);

            assertThat(report.replicas())
                    .isEqualTo(Map.of(
                            new PartitionId(topic, 1),
                            new Replica(0, BrokerFixture.batch("value").remaining(), 0, 1_000)));
            assertThat(report.directories()).singleElement().matches(space -> space.totalBytes() > space.usableBytes());
            assertThat(logs.opened(new TopicIdPartition(topic, 1, "t"))).isEmpty();
            assertThat(ControllerRequestCodec.readLoadReport(ControllerRequestCodec.loadReport(report)))
                    .isEqualTo(report);
        }
    }
}
