package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.legacy.LegacyLevel;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinInSyncDefaultTest {
    private static final String KEY = "min.insync.replicas";

    private final SinglePartitionCluster cluster = SinglePartitionCluster.withBrokers(5);
    private final EffectiveConfig plain = broker(Map.of());

    private static EffectiveConfig broker(Map<String, String> file) {
        return new EffectiveConfig(0, StaticConfig.parse(file));
    }

    /** Checks that the leader, elections and DescribeConfigs agree. */
    private static void assertMinimum(SinglePartitionCluster cluster, EffectiveConfig broker, int expected) {
        ClusterImage image = cluster.image();
        Map<String, String> own = image.configs(new ConfigResource(ConfigResource.Type.TOPIC, "t"));
        assertThat(List.of(
                        broker.minInSyncOfLeader(image, own),
                        ElectionSettings.of(image, "t").minInSync()))
                .map(value -> MinInSyncDefault.resolve(value, cluster.partition()))
                .containsOnly(expected);
        assertThat(broker.describeTopic(image, "t"))
                .filteredOn(config -> config.key().name().equals(KEY))
                .allMatch(config -> Integer.toString(expected).equals(config.value()))
                .hasSize(1);
    }

    private void reassign(Integer... replicas) {
        assertThat(cluster.applyToPartition(
                        new AlterReassignments(List.of(new ReplicaTarget("t", 0, List.of(replicas))), true)))
                .isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 2", "5, 2"})
    void followsTheNumberOfReplicas(int replicas, int expected) {
        cluster.topic(IntStream.range(0, replicas).boxed().toList(), Map.of());
        assertMinimum(cluster, plain, expected);
    }

    @Test
    void yieldsToTheTopic() {
        assertMinimum(cluster.topic(List.of(0, 1, 2), Map.of(KEY, "1")), plain, 1);
    }

    @Test
    void yieldsToTheCluster() {
        cluster.apply(new ChangeConfigs(
                List.of(new ConfigChange(ElectionSettings.ALL_BROKERS, Map.of(KEY, "1"), List.of()))));
        assertMinimum(cluster.topic(0, 1, 2), plain, 1);
    }

    @Test
    void yieldsToTheFileOnceElectionsKnowOfIt() {
        EffectiveConfig withOne = broker(Map.of(KEY, "1"));
        cluster.topic(0, 1, 2).apply(cluster.alterInSync(0));
        assertThat(cluster.partition().recovery().eligible()).containsExactly(1, 2);
        assertThat(withOne.minInSyncOfLeader(cluster.image(), Map.of())).isEqualTo(MinInSyncDefault.BY_REPLICAS);

        cluster.apply(withOne.announceMinInSync(cluster.image()).orElseThrow());
        assertMinimum(cluster, withOne, 1);
        assertThat(cluster.partition().recovery().eligible()).isEmpty();
        assertThat(withOne.announceMinInSync(cluster.image())).isEmpty();

        cluster.apply(plain.announceMinInSync(cluster.image()).orElseThrow());
        assertMinimum(cluster, plain, 2);
    }

    @Test
    void risesOnlyWhenTheNewReplicasAreInSync() {
        cluster.topic(0);
        reassign(0, 1, 2);
        assertMinimum(cluster, plain, 1);
        reassign(0, 1, 3);
        assertMinimum(cluster, plain, 1);
        cluster.apply(cluster.alterInSync(0, 1, 3));
        assertMinimum(cluster, plain, 2);
    }

    @Test
    void staysOneInAnOlderClusterUntilAllBrokersHaveAnnouncedTheirFiles() {
        SinglePartitionCluster older = new SinglePartitionCluster();
        older.apply(new CreateCluster(new Uuid(1, 1), LegacyLevel.TIERED_STORAGE));
        cluster.image().brokers().values().forEach(broker -> older.apply(new RegisterBroker(broker)));
        older.apply(new RaiseFeatureLevel(LegacyLevel.DISK_FAULTS));

        assertMinimum(older.topic(0, 1, 2), plain, 1);

        older.apply(new RaiseFeatureLevel(FeatureLevel.OLDEST));
        EffectiveConfig withOne = broker(Map.of(KEY, "1"));
        older.apply(withOne.announceMinInSync(older.image()).orElseThrow());
        assertMinimum(older, plain, 1);

        older.apply(new RaiseFeatureLevel(FeatureLevel.TYPED_STATE));
        assertMinimum(older, withOne, 1);
        older.apply(plain.announceMinInSync(older.image()).orElseThrow());
        assertMinimum(older, plain, 2);
    }
}
