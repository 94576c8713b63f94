package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.command.CommandProcessor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {
    @Test
    void placesAllReplicasOnASingleBroker() {
        assertThat(ReplicaPlacement.over(List.of(broker(4, null))).place(3, 1, 77))
                .containsExactly(List.of(4), List.of(4), List.of(4));
    }

    @Test
    void usesFencedBrokersOnlyForAdditionalFollowers() {
        ReplicaPlacement placement =
                ReplicaPlacement.over(List.of(broker(0, null), broker(2, null), fenced(1), fenced(3)));
        assertThat(placement.brokers()).isEqualTo(4);
        assertThat(placement.place(4, 2, 0))
                .allSatisfy(replicas -> assertThat(replicas).containsExactlyInAnyOrder(0, 2));
        assertThat(placement.place(4, 3, 0)).allSatisfy(replicas -> {
            assertThat(replicas).doesNotHaveDuplicates().hasSize(3);
            assertThat(replicas.subList(0, 2)).containsExactlyInAnyOrder(0, 2);
        });
        assertThat(placement.place(2, 4, 1))
                .allSatisfy(replicas -> assertThat(replicas).containsExactlyInAnyOrder(0, 1, 2, 3));
    }

    /** KIP-1066. */
    @Test
    void skipsCordonedBrokersEvenIfOthersAreTooFew() {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : List.of(
                new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST),
                new RegisterBroker(broker(0, null)),
                new RegisterBroker(broker(1, null)),
                cordon("0", "/data"))) {
            image = CommandProcessor.apply(image, command).image();
        }
        ReplicaPlacement placement = ReplicaPlacement.over(image);

        assertThat(placement.brokers()).isEqualTo(1);
        assertThat(placement.place(4, 1, 0))
                .allSatisfy(replicas -> assertThat(replicas).containsExactly(1));
        assertThat(ReplicaPlacement.over(
                                CommandProcessor.apply(image, cordon("0", "")).image())
                        .brokers())
                .isEqualTo(2);
    }

    private static ChangeConfigs cordon(String broker, String directories) {
        return new ChangeConfigs(List.of(new ConfigChange(
                new ConfigResource(ConfigResource.Type.BROKER, broker),
                Map.of("cordoned.log.dirs", directories),
                List.of())));
    }

    @Test
    void rejectsPlacementWithoutAnActiveBroker() {
        ReplicaPlacement placement = ReplicaPlacement.over(List.of(fenced(1)));
        assertThat(placement.hasActiveBroker()).isFalse();
        assertThatThrownBy(() -> placement.place(1, 1, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    private static BrokerRegistration fenced(int id) {
        return new BrokerRegistration(id, Uuid.ONE_UUID, 0, List.of(), null, true);
    }

    @Test
    void rejectsMoreReplicasThanBrokers() {
        ReplicaPlacement placement = ReplicaPlacement.over(List.of(broker(0, null)));
        assertThatThrownBy(() -> placement.place(1, 2, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void placesLeadersRoundRobin() {
        ReplicaPlacement placement = ReplicaPlacement.over(List.of(broker(0, null), broker(1, null), broker(2, null)));
        assertThat(placement.place(4, 1, 1)).containsExactly(List.of(1), List.of(2), List.of(0), List.of(1));
    }

    @Test
    void variesTheFollowersOfALeader() {
        ReplicaPlacement placement =
                ReplicaPlacement.over(List.of(broker(0, null), broker(1, null), broker(2, null), broker(3, null)));
        Set<Integer> followersOfBroker0 = new HashSet<>();
        placement.place(12, 2, 0).stream()
                .filter(replicas -> replicas.getFirst() == 0)
                .forEach(replicas -> followersOfBroker0.add(replicas.get(1)));
        assertThat(followersOfBroker0).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void spreadsReplicasOverRacks() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            List<BrokerRegistration> brokers = randomBrokers(random);
            int factor = 1 + random.nextInt(brokers.size());
            List<List<Integer>> assignment =
                    ReplicaPlacement.over(brokers).place(1 + random.nextInt(40), factor, random.nextInt(1000));
            assertThat(assignment).as("-Dseed=%d round %d", seed, round).allSatisfy(replicas -> {
                assertThat(replicas).hasSize(factor).doesNotHaveDuplicates();
                assertThat(racks(brokers, replicas))
                        .hasSize(Math.min(factor, racks(brokers, ids(brokers)).size()));
            });
        }
    }

    @Test
    void balancesTheLeadersOfATopic() {
        List<BrokerRegistration> brokers = List.of(broker(0, "a"), broker(1, "a"), broker(2, "b"), broker(3, "c"));
        Map<Integer, Integer> leaders = new HashMap<>();
        ReplicaPlacement.over(brokers)
                .place(40, 3, 5)
                .forEach(replicas -> leaders.merge(replicas.getFirst(), 1, Integer::sum));
        assertThat(leaders.values()).containsOnly(10);
    }

    @Test
    void balancesThousandsOfTopicsWithoutOverloadingANewBroker() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        List<BrokerRegistration> brokers = new ArrayList<>();
        for (int id = 0; id < 6; id++) {
            brokers.add(broker(id, "r" + id % 3));
        }
        Topics topics = new Topics(brokers.subList(0, 5), random);
        topics.create(3000);
        assertThat(topics.preferred(0, 5))
                .as("-Dseed=%d", seed)
                .allSatisfy(count -> assertThat(count).isBetween(580, 620));
        topics.register(brokers);
        topics.create(300);
        assertThat(topics.preferred(5, 6))
                .as("-Dseed=%d", seed)
                .allSatisfy(count -> assertThat(count).isBetween(55, 140));
    }

    /** Creates topics with one partition and three replicas, one after the other. */
    private static final class Topics {
        private final Random random;
        private ClusterImage image;

        Topics(List<BrokerRegistration> brokers, Random random) {
            this.random = random;
            image = CommandProcessor.apply(ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, 2))
                    .image();
            register(brokers);
        }

        void register(List<BrokerRegistration> brokers) {
            brokers.forEach(broker -> image =
                    CommandProcessor.apply(image, new RegisterBroker(broker)).image());
        }

        void create(int count) {
            for (int i = 0; i < count; i++) {
                List<List<Integer>> replicas = ReplicaPlacement.over(
                                image.brokers().values())
                        .place(1, 3, random.nextInt(ReplicaPlacement.RANDOM_BOUND), image.replicas());
                Uuid id = Uuid.randomUuid();
                image = CommandProcessor.apply(image, new CreateTopic("t" + id.hashCode() + i, id, replicas, Map.of()))
                        .image();
            }
        }

        List<Integer> preferred(int from, int to) {
            return IntStream.range(from, to)
                    .mapToObj(id -> image.replicas().load(id).preferred())
                    .toList();
        }
    }

    private static List<BrokerRegistration> randomBrokers(Random random) {
        List<BrokerRegistration> brokers = new ArrayList<>();
        int racks = 1 + random.nextInt(4);
        for (int id = 0; id <= random.nextInt(9); id++) {
            brokers.add(broker(id, "r" + random.nextInt(racks)));
        }
        return brokers;
    }

    private static List<Integer> ids(List<BrokerRegistration> brokers) {
        return brokers.stream().map(BrokerRegistration::id).toList();
    }

    private static Set<String> racks(List<BrokerRegistration> brokers, List<Integer> ids) {
        Set<String> racks = new HashSet<>();
        brokers.stream()
                .filter(broker -> ids.contains(broker.id()))
                .forEach(broker -> racks.add(String.valueOf(broker.rack())));
        return racks;
    }

    private static BrokerRegistration broker(int id, @Nullable String rack) {
        return new BrokerRegistration(id, Uuid.ONE_UUID, 0, List.of(), rack, false);
    }
}
