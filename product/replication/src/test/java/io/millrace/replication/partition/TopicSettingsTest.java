package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.storage.LogConfig;
import io.millrace.storage.Tiering;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePVector;

class TopicSettingsTest {
    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final LogConfig COMPACTED = new LogConfig(
            LogConfig.Durability.DISK,
            LogConfig.Cleanup.COMPACT,
            1 << 20,
            60_000,
            0,
            1 << 20,
            4096,
            -1,
            -1,
            0,
            1 << 20,
            TimestampType.CREATE_TIME,
            Tiering.OFF);

    @Test
    void keepsTombstonesOnlyWhileAReplicaIsOutOfSync() {
        assertThat(config(List.of(1, 2), List.of(1)))
                .isEqualTo(COMPACTED.keepingTombstones())
                .isNotEqualTo(COMPACTED);
        assertThat(config(List.of(1, 2), List.of(2, 1))).isEqualTo(COMPACTED);
    }

    @Test
    void keepsNoTombstonesForABrokerThatHasLeftTheCluster() {
        assertThat(config(List.of(1, 3), List.of(1))).isEqualTo(COMPACTED);
    }

    /** Returns the configuration of a compacted partition in a cluster of the brokers 1 and 2. */
    private static LogConfig config(List<Integer> replicas, List<Integer> inSync) {
        List<BrokerRegistration> brokers = Stream.of(1, 2)
                .map(id -> new BrokerRegistration(id, Uuid.ONE_UUID, 0, List.of(), null, !inSync.contains(id)))
                .toList();
        TopicImage topic =
                new TopicImage("t", TOPIC, TreePVector.singleton(new PartitionImage(replicas, inSync, 1, 0, 0)));
        ClusterImage image = ClusterImage.of(1, Uuid.ONE_UUID, 1, brokers, List.of(topic), HashTreePMap.empty(), 0);
        return new TopicSettings(COMPACTED, 1, 0, 0, null, 0, TopicSettings.ANY_DECOMPRESSED_BYTES)
                .ofPartition(image, TOPIC, 0)
                .log();
    }
}
