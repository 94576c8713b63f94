package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreatePartitions;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Generates the history of a cluster from a seed. Brokers register, are fenced, stop, and lose records that are not on disk. Leaders change
 * their in-sync replicas with commands that can arrive late. Administrators change topics, configuration and replicas. After every command,
 * this checks the {@link ClusterInvariants}, and that no election has lost committed records.
 */
final class RandomClusterHistory {
    private static final List<Uuid> DIRECTORIES = List.of(new Uuid(5, 1), new Uuid(5, 2));
    private static final int MAX_TOPICS = 4;

    private final Random random;
    private final long seed;
    private final int brokers;
    private final ClusterInvariants invariants = new ClusterInvariants();
    private final Map<String, ModelRecords> records = new HashMap<>();
    /** Changes of in-sync replicas that the controller has not applied yet. Leaders already take them into account. */
    private final List<AlterPartitions> pendingChanges = new ArrayList<>();

    private final List<MetadataCommand> commands = new ArrayList<>();
    private final Map<Errors, Integer> outcomes = new HashMap<>();
    /** Topics for which unclean elections were allowed at some time; the empty name stands for all topics. */
    private final Set<String> uncleanTopics = new HashSet<>();

    private ClusterImage image = ClusterImage.EMPTY;

    RandomClusterHistory(long seed) {
        this.seed = seed;
        random = new Random(seed);
        brokers = 3 + random.nextInt(4);
        apply(new CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST));
        for (int id = 0; id < brokers; id++) {
            apply(new RegisterBroker(registration(id, false)));
        }
    }

    ClusterImage image() {
        return image;
    }

    List<MetadataCommand> commands() {
        return commands;
    }

    /** Number of partitions and commands with each error code. */
    Map<Errors, Integer> outcomes() {
        return outcomes;
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
    }

    private void step() {
        switch (random.nextInt(23)) {
            case 0 -> restart(random.nextInt(brokers));
            case 1, 2 -> changeState(random.nextInt(brokers));
            case 3 -> administerTopics();
            case 4 -> configure();
            case 5, 6 -> reassign();
            case 7 -> elect();
            case 8 -> reportDirectories();
            case 9, 10, 11, 12, 13 -> replicate();
            case 14, 15, 16 -> requestInSyncChange();
            case 17, 18 -> moveAutomatically();
            case 19 -> apply(new SetMaintenance(random.nextInt(brokers), random.nextInt(3) == 0, 5));
            default -> applyPendingChange();
        }
    }

    private void restart(int id) {
        if (random.nextInt(6) == 0) {
            boolean isRemoved = !isUnfenced(id);
            apply(new UnregisterBroker(id));
            if (isRemoved && random.nextBoolean()) {
                replaceDisk(id);
                return;
            }
        }
        DataLoss loss = random.nextInt(3) == 0 ? DataLoss.MEMORY_TOPICS : DataLoss.NONE;
        RegisterBroker register = new RegisterBroker(registration(id, random.nextInt(4) > 0), loss);
        if (loss != DataLoss.NONE) {
            forEachPartition((topic, index, partition) -> {
                if (isMemoryTopic(topic)) {
                    records(topic, index).loseSome(id, random);
                }
            });
        }
        apply(register);
    }

    /** Records that no other replica has are lost. */
    private void replaceDisk(int id) {
        forEachPartition((topic, index, partition) -> {
            List<Integer> replaced = List.of(id);
            if (PartitionChangeBuilder.without(partition.inSync(), replaced).isEmpty()
                    && PartitionChangeBuilder.without(partition.recovery().eligible(), replaced)
                            .isEmpty()) {
                uncleanTopics.add(topic.name());
            }
            records(topic, index).loseAll(id);
        });
        apply(new RegisterBroker(registration(id, random.nextInt(4) > 0), DataLoss.ALL));
    }

    private BrokerRegistration registration(int id, boolean fenced) {
        return new BrokerRegistration(
                id,
                new Uuid(random.nextLong(), id),
                0,
                List.of(new Endpoint("PLAINTEXT", "host-" + id, 9092, SecurityProtocol.PLAINTEXT)),
                "rack-" + id % 2,
                FeatureLevelRange.KNOWN,
                DIRECTORIES,
                fenced ? BrokerState.FENCED : BrokerState.UNFENCED);
    }

    private void changeState(int id) {
        BrokerRegistration broker = image.brokers().get(id);
        if (broker != null) {
            BrokerState next = broker.fenced()
                    ? BrokerState.UNFENCED
                    : random.nextInt(3) == 0 ? BrokerState.CONTROLLED_SHUTDOWN : BrokerState.FENCED;
            apply(new ChangeBrokerState(id, broker.epoch() - (random.nextInt(10) == 0 ? 1 : 0), next));
        }
    }

    private void administerTopics() {
        int choice = random.nextInt(4);
        if (choice == 0 && image.topics().size() == MAX_TOPICS) {
            apply(new DeleteTopic(topic().id()));
        } else if (choice == 1 && !image.topics().isEmpty()) {
            TopicImage topic = topic();
            int existing = topic.partitions().size();
            int factor = topic.partitions().getFirst().targetReplicas().size();
            if (existing < 4) {
                apply(new CreatePartitions(topic.id(), existing, List.of(replicas(factor)), false));
            }
        } else if (image.topics().size() < MAX_TOPICS) {
            createTopic();
        }
    }

    private void createTopic() {
        int factor = 1 + random.nextInt(Math.min(4, brokers));
        List<List<Integer>> assignment = IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(index -> replicas(factor))
                .toList();
        Map<String, String> configs = new HashMap<>();
        configs.put("durability", random.nextBoolean() ? "disk" : "memory");
        configs.put("min.insync.replicas", Integer.toString(1 + random.nextInt(factor)));
        apply(new CreateTopic(
                "topic-" + random.nextInt(50), new Uuid(random.nextLong(), random.nextLong()), assignment, configs));
    }

    private List<Integer> replicas(int count) {
        List<Integer> all = new ArrayList<>(IntStream.range(0, brokers).boxed().toList());
        Collections.shuffle(all, random);
        return List.copyOf(all.subList(0, Math.min(count, brokers)));
    }

    /** Whether the topic may have lost committed records, after an unclean election or the failure of a machine. */
    private boolean mayHaveLost(TopicImage topic) {
        return isMemoryTopic(topic) || uncleanTopics.contains(topic.name()) || uncleanTopics.contains("");
    }

    private void configure() {
        ConfigResource resource = random.nextInt(4) == 0 || image.topics().isEmpty()
                ? ElectionSettings.ALL_BROKERS
                : new ConfigResource(ConfigResource.Type.TOPIC, topic().name());
        if (random.nextInt(8) == 0) {
            uncleanTopics.add(resource.name());
            configure(resource, Map.of("unclean.leader.election.enable", "true"), List.of());
        } else {
            String minInSync = Integer.toString(1 + random.nextInt(3));
            configure(resource, Map.of("min.insync.replicas", minInSync), List.of("unclean.leader.election.enable"));
        }
    }

    private void configure(ConfigResource resource, Map<String, String> set, List<String> remove) {
        apply(new ChangeConfigs(List.of(new ConfigChange(resource, set, remove))));
    }

    private void reassign() {
        if (image.topics().isEmpty()) {
            return;
        }
        TopicImage topic = topic();
        int index = random.nextInt(topic.partitions().size());
        @Nullable List<Integer> target = random.nextInt(3) == 0 ? null : replicas(1 + random.nextInt(3));
        apply(new AlterReassignments(List.of(new ReplicaTarget(topic.name(), index, target)), random.nextInt(5) > 0));
    }

    /** Starts, changes, repeats or cancels a move, also with targets that no controller would choose. */
    private void moveAutomatically() {
        if (image.topics().isEmpty()) {
            return;
        }
        TopicImage topic = topic();
        int index = random.nextInt(topic.partitions().size());
        PartitionImage partition = topic.partitions().get(index);
        List<Integer> target = switch (random.nextInt(4)) {
            case 0 ->
                image.moves()
                        .move(topic.id(), index)
                        .map(AutomaticMove::original)
                        .orElse(partition.replicas());
            case 1 -> partition.targetReplicas();
            default -> replicas(partition.targetReplicas().size());
        };
        apply(new MoveReplicas(
                random.nextBoolean() ? MoveKind.REPAIR : MoveKind.BALANCE,
                "testing",
                List.of(new PartitionMove(topic.id(), index, partition.partitionEpoch(), target))));
    }

    private void elect() {
        if (image.topics().isEmpty() || random.nextInt(3) == 0) {
            apply(new ElectLeaders(false, null));
        } else {
            TopicImage topic = topic();
            int index = random.nextInt(topic.partitions().size());
            boolean unclean = random.nextInt(6) == 0;
            if (unclean) {
                uncleanTopics.add(topic.name());
            }
            apply(new ElectLeaders(unclean, List.of(new TopicPartitions(topic.name(), List.of(index)))));
        }
    }

    private void reportDirectories() {
        int id = random.nextInt(brokers);
        BrokerRegistration broker = image.brokers().get(id);
        if (broker == null || image.topics().isEmpty()) {
            return;
        }
        Uuid directory = DIRECTORIES.get(random.nextInt(2));
        TopicImage topic = topic();
        int index = random.nextInt(topic.partitions().size());
        apply(
                random.nextInt(5) == 0
                        ? new MarkDirectoriesOffline(id, broker.epoch(), List.of(directory))
                        : new AssignDirectories(
                                id,
                                broker.epoch(),
                                List.of(new DirectoryAssignment(directory, topic.id(), List.of(index)))));
    }

    /** Producers write, followers fetch, leaders commit. */
    private void replicate() {
        forEachPartition((topic, index, partition) -> {
            if (partition.hasLeader()) {
                ModelRecords data = records(topic, index);
                data.produce(partition.leader(), random.nextInt(3));
                for (int id : partition.replicas()) {
                    if (id != partition.leader() && isUnfenced(id) && random.nextInt(3) > 0) {
                        data.fetch(id, partition.leader(), random);
                    }
                }
                Set<Integer> all = new HashSet<>(partition.inSync());
                for (AlterPartitions alter : pendingChanges) {
                    alter.changes().stream()
                            .filter(change -> change.topicId().equals(topic.id())
                                    && change.partition() == index
                                    && change.leaderEpoch() == partition.leaderEpoch()
                                    && change.partitionEpoch() == partition.partitionEpoch())
                            .forEach(change -> change.inSync().forEach(replica -> all.add(replica.brokerId())));
                }
                data.commit(
                        partition,
                        all,
                        MinInSyncDefault.resolve(
                                ElectionSettings.of(image, topic.name()).minInSync(), partition));
            }
        });
    }

    private boolean isUnfenced(int id) {
        BrokerRegistration broker = image.brokers().get(id);
        return broker != null && !broker.fenced();
    }

    /** The leader of a random partition asks to add or remove in-sync replicas. */
    private void requestInSyncChange() {
        if (image.topics().isEmpty()) {
            return;
        }
        TopicImage topic = topic();
        int index = random.nextInt(topic.partitions().size());
        PartitionImage partition = topic.partitions().get(index);
        BrokerRegistration leader = image.brokers().get(partition.leader());
        if (leader == null) {
            return;
        }
        ModelRecords data = records(topic, index);
        List<InSyncReplica> inSync = new ArrayList<>();
        for (int id : partition.replicas()) {
            boolean isInSync = partition.inSync().contains(id);
            boolean stays = isInSync && random.nextInt(4) > 0;
            boolean joins = !isInSync && canJoin(data, id, partition.leader());
            if (id == partition.leader() || stays || joins) {
                BrokerRegistration broker = image.brokers().get(id);
                inSync.add(new InSyncReplica(id, broker == null ? -1 : broker.epoch()));
            }
        }
        InSyncChange change =
                new InSyncChange(topic.id(), index, partition.leaderEpoch(), partition.partitionEpoch(), inSync, false);
        AlterPartitions alter = new AlterPartitions(leader.id(), leader.epoch(), List.of(change));
        pendingChanges.add(alter);
        if (random.nextBoolean()) {
            applyPendingChange();
        }
    }

    private boolean canJoin(ModelRecords data, int id, int leader) {
        if (!isUnfenced(id)) {
            return random.nextInt(20) == 0 && data.canJoinInSync(id, leader);
        }
        if (random.nextBoolean()) {
            data.catchUp(id, leader);
        }
        return data.canJoinInSync(id, leader);
    }

    private void applyPendingChange() {
        if (!pendingChanges.isEmpty()) {
            AlterPartitions alter = pendingChanges.remove(random.nextInt(pendingChanges.size()));
            apply(alter);
            if (random.nextInt(10) == 0) {
                apply(alter);
            }
        }
    }

    /** All brokers return, and followers catch up until all replicas are in sync. */
    void recover() {
        pendingChanges.clear();
        for (int id = 0; id < brokers; id++) {
            apply(new RegisterBroker(registration(id, true)));
            apply(new ChangeBrokerState(id, epoch(id), BrokerState.UNFENCED));
        }
        forEachPartition((topic, index, partition) -> assertThat(partition.hasLeader() || mayHaveLost(topic))
                .as("seed %d: all brokers are back and %s-%d has no leader: %s", seed, topic.name(), index, partition)
                .isTrue());
        apply(new ElectLeaders(true, null));
        for (int round = 0; round < 3; round++) {
            forEachPartition((topic, index, partition) -> {
                if (partition.hasLeader()) {
                    partition.replicas().forEach(id -> records(topic, index).catchUp(id, partition.leader()));
                    apply(allInSync(topic, index, partition));
                }
            });
        }
    }

    private AlterPartitions allInSync(TopicImage topic, int index, PartitionImage partition) {
        List<InSyncReplica> all = partition.replicas().stream()
                .map(id -> new InSyncReplica(id, epoch(id)))
                .toList();
        InSyncChange change =
                new InSyncChange(topic.id(), index, partition.leaderEpoch(), partition.partitionEpoch(), all, false);
        return new AlterPartitions(partition.leader(), epoch(partition.leader()), List.of(change));
    }

    private long epoch(int id) {
        return Objects.requireNonNull(image.brokers().get(id)).epoch();
    }

    private void apply(MetadataCommand command) {
        ClusterImage before = image;
        Applied applied = CommandProcessor.apply(before, command);
        commands.add(command);
        count(applied.result());
        image = applied.image();
        try {
            invariants.check(before, command, applied);
            forEachPartition((topic, index, partition) -> checkRecords(before, command, topic, index));
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + ", command " + commands.size() + ", " + command, e);
        }
    }

    private void checkRecords(ClusterImage before, MetadataCommand command, TopicImage topic, int index) {
        PartitionImage partition = topic.partitions().get(index);
        ModelRecords data = records(topic, index);
        @Nullable PartitionImage previous = ClusterInvariants.partition(before, topic.id(), index);
        if (partition.recovery().recovering()
                && (previous == null || previous.leaderEpoch() < partition.leaderEpoch())
                && allowsUncleanElection(topic, command)) {
            data.electedUncleanly(partition.leader());
        }
        if (!isMemoryTopic(topic) || partition.hasLeader()) {
            data.check(topic.name() + "-" + index, partition);
        }
        if (!mayHaveLost(topic) && partition.inSync().isEmpty()) {
            assertThat(partition.recovery().eligible())
                    .as("a replica has all committed records of %s-%d", topic.name(), index)
                    .isNotEmpty();
        }
    }

    private boolean allowsUncleanElection(TopicImage topic, MetadataCommand command) {
        return isMemoryTopic(topic)
                || ElectionSettings.of(image, topic.name()).uncleanElections()
                || (command instanceof ElectLeaders elect && elect.unclean());
    }

    private void count(CommandResult result) {
        switch (result) {
            case CommandResult.Refused refused -> outcomes.merge(refused.error(), 1, Integer::sum);
            case PartitionResults results ->
                results.results().forEach(each -> outcomes.merge(each.error(), 1, Integer::sum));
            default -> {}
        }
    }

    private boolean isMemoryTopic(TopicImage topic) {
        return "memory"
                .equals(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()))
                        .get("durability"));
    }

    private ModelRecords records(TopicImage topic, int index) {
        return records.computeIfAbsent(topic.id() + "-" + index, key -> new ModelRecords());
    }

    private TopicImage topic() {
        List<String> names = image.topics().keySet().stream().sorted().toList();
        return image.topic(names.get(random.nextInt(names.size()))).orElseThrow();
    }

    private interface PartitionVisitor {
        void visit(TopicImage topic, int index, PartitionImage partition);
    }

    /** Visits topics in the order of their names, so that a seed always gives the same history. */
    private void forEachPartition(PartitionVisitor visitor) {
        for (String name : image.topics().keySet().stream().sorted().toList()) {
            TopicImage topic = image.topic(name).orElseThrow();
            for (int index = 0; index < topic.partitions().size(); index++) {
                visitor.visit(topic, index, topic.partitions().get(index));
            }
        }
    }
}
