package io.millrace.metadata;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/** Generates random commands from a seed. Most are valid for the given image, some are refused. */
public final class RandomCommands {
    private final Random random;

    public RandomCommands(long seed) {
        random = new Random(seed);
    }

    /** The commands that create a cluster with broker 0. */
    public static List<MetadataCommand> newCluster() {
        return List.of(
                new CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST), new RegisterBroker(broker(0, null, false)));
    }

    /** A command that changes the image unless it is refused. */
    public MetadataCommand next(ClusterImage image) {
        return ofType(random.nextInt(10), image);
    }

    /** A command of any type. Some succeed without a change. */
    public MetadataCommand nextInCluster(ClusterImage image) {
        return ofType(random.nextInt(15), image);
    }

    private MetadataCommand ofType(int type, ClusterImage image) {
        return switch (type) {
            case 0 ->
                new RegisterBroker(
                        broker(random.nextInt(4), random.nextBoolean() ? "rack" : null, random.nextInt(5) == 0));
            case 1, 2, 3 -> createTopic();
            case 4 -> new DeleteTopic(someTopic(image));
            case 5 -> createPartitions(image);
            case 6, 7, 8 -> changeConfigs(image);
            case 9 -> new AllocateProducerIds(random.nextInt(3), random.nextInt(2000));
            case 10 -> changeState(image);
            case 11 ->
                new ElectLeaders(random.nextInt(5) == 0, random.nextBoolean() ? null : List.of(somePartition(image)));
            case 12 -> reassign(image);
            case 13 -> changeCredential();
            default -> alterInSync(image);
        };
    }

    public static BrokerRegistration broker(int id, @Nullable String rack, boolean fenced) {
        return new BrokerRegistration(
                id,
                new Uuid(id, 1),
                -1,
                List.of(new Endpoint("PLAINTEXT", "host-" + id, 9092, SecurityProtocol.PLAINTEXT)),
                rack,
                fenced);
    }

    private MetadataCommand changeCredential() {
        String user = "user-" + random.nextInt(3);
        ScramMechanism mechanism = random.nextBoolean() ? ScramMechanism.SCRAM_SHA_256 : ScramMechanism.SCRAM_SHA_512;
        byte[] bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
        return random.nextInt(3) == 0
                ? new DeleteScramCredential(user, mechanism)
                : new SetScramCredential(
                        user, mechanism, new StoredScramCredential(random.nextInt(9000), bytes, bytes, bytes));
    }

    private MetadataCommand changeState(ClusterImage image) {
        int id = random.nextInt(4);
        BrokerRegistration broker = image.brokers().get(id);
        BrokerState[] states = BrokerState.values();
        return broker == null || random.nextInt(10) == 0
                ? new UnregisterBroker(id)
                : new ChangeBrokerState(id, broker.epoch(), states[random.nextInt(states.length)]);
    }

    private TopicPartitions somePartition(ClusterImage image) {
        return new TopicPartitions(
                image.topicNames().getOrDefault(someTopic(image), "none"), List.of(random.nextInt(3)));
    }

    private MetadataCommand reassign(ClusterImage image) {
        TopicPartitions partition = somePartition(image);
        List<Integer> replicas = random.nextInt(3) == 0 ? null : List.of(random.nextInt(4));
        ReplicaTarget target =
                new ReplicaTarget(partition.topic(), partition.partitions().getFirst(), replicas);
        return new AlterReassignments(List.of(target), random.nextBoolean());
    }

    private MetadataCommand alterInSync(ClusterImage image) {
        Uuid id = someTopic(image);
        PartitionImage partition = image.topic(id)
                .map(topic -> topic.partitions().getFirst())
                .orElse(new PartitionImage(List.of(0), List.of(0), 0, 0, 0));
        int leader = Math.max(0, partition.leader());
        BrokerRegistration broker = image.brokers().get(leader);
        InSyncChange change = new InSyncChange(
                id,
                0,
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                List.of(new InSyncReplica(leader, -1)),
                random.nextBoolean());
        return new AlterPartitions(leader, broker == null ? 0 : broker.epoch(), List.of(change));
    }

    private MetadataCommand createTopic() {
        int replicas = 1 + random.nextInt(2);
        List<List<Integer>> assignment = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(4); i++) {
            int first = random.nextInt(3);
            assignment.add(IntStream.range(first, first + replicas).boxed().toList());
        }
        return new CreateTopic(topicName(), uuid(), assignment, Map.of("retention.ms", "" + random.nextInt(100)));
    }

    private MetadataCommand createPartitions(ClusterImage image) {
        Uuid id = someTopic(image);
        int existing = image.topic(id).map(topic -> topic.partitions().size()).orElse(1);
        return new CreatePartitions(id, existing, List.of(List.of(random.nextInt(3))), false);
    }

    private MetadataCommand changeConfigs(ClusterImage image) {
        List<ConfigChange> changes = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(3); i++) {
            changes.add(new ConfigChange(
                    resource(image),
                    Map.of("key-" + random.nextInt(3), "välue-" + random.nextInt(100)),
                    List.of("key-" + random.nextInt(3))));
        }
        return new ChangeConfigs(changes);
    }

    private ConfigResource resource(ClusterImage image) {
        return switch (random.nextInt(3)) {
            case 0 -> new ConfigResource(ConfigResource.Type.BROKER, random.nextBoolean() ? "" : "1");
            case 1 -> new ConfigResource(ConfigResource.Type.GROUP, "group-" + random.nextInt(3));
            default ->
                new ConfigResource(
                        ConfigResource.Type.TOPIC, image.topicNames().getOrDefault(someTopic(image), "none"));
        };
    }

    private Uuid someTopic(ClusterImage image) {
        List<Uuid> ids = image.topicNames().keySet().stream().sorted().toList();
        return ids.isEmpty() || random.nextInt(10) == 0 ? uuid() : ids.get(random.nextInt(ids.size()));
    }

    private String topicName() {
        return "topic" + ".-_".charAt(random.nextInt(3)) + random.nextInt(20);
    }

    private Uuid uuid() {
        return new Uuid(random.nextLong(), random.nextLong());
    }
}
