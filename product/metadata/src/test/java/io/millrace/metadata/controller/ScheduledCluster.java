package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterPartitions;
import io.millrace.metadata.MetadataCommand.AssignDirectories;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DirectoryAssignment;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.load.LoadReport;
import io.millrace.metadata.load.LoadReport.Directory;
import io.millrace.metadata.load.LoadReport.PartitionId;
import io.millrace.metadata.load.LoadReport.Replica;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage;
import io.millrace.metadata.move.Outage.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** A cluster image with the controller's {@link MoveScheduler} and a clock. Broker {@code id} is in rack {@code id % 3}, and has two log directories. */
final class ScheduledCluster {
    static final long DELAY_SECONDS = 100;
    static final long PARTITION_BYTES = 1L << 30;

    private static final long SECOND = 1_000_000_000;
    private static final Uuid TOPIC = new Uuid(2, 2);

    /** Free bytes by broker id. Others have plenty. */
    final Map<Integer, Long> usableBytes = new HashMap<>();

    final List<MoveReplicas> batches = new ArrayList<>();
    ClusterImage image = ClusterImage.EMPTY;
    boolean isRepairEnabled = true;
    boolean hasLoadReports = true;

    private final MoveScheduler.Settings settings;
    private MoveScheduler scheduler;
    private long now;

    ScheduledCluster(int brokers, List<List<Integer>> assignment) {
        this(brokers, assignment, false, -1);
    }

    ScheduledCluster(int brokers, List<List<Integer>> assignment, boolean addMissing, long replaceAfterSeconds) {
        settings = new MoveScheduler.Settings(
                addMissing,
                new Factors(3, 3),
                replaceAfterSeconds * SECOND,
                _ -> new AutomationSettings(isRepairEnabled, DELAY_SECONDS * SECOND, false));
        scheduler = new MoveScheduler(settings);
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        for (int id = 0; id < brokers; id++) {
            apply(new RegisterBroker(RandomCommands.broker(id, "rack-" + id % 3, false)
                    .withDirectories(List.of(directory(id, 0), directory(id, 1)))));
        }
        apply(new CreateTopic("t", TOPIC, assignment, Map.of()));
    }

    private static Uuid directory(int brokerId, int index) {
        return new Uuid(100L + brokerId, index);
    }

    /** Commands and the image pass their codecs. */
    CommandResult apply(MetadataCommand command) {
        Applied applied =
                CommandProcessor.apply(image, CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))));
        image = ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(applied.image())));
        return applied.result();
    }

    /** Lets the controller check once a second. */
    void run(long seconds) {
        for (long i = 0; i < seconds; i++) {
            now += SECOND;
            for (MetadataCommand command :
                    scheduler.next(image, hasLoadReports ? Optional.of(load()) : Optional.empty(), now)) {
                apply(command);
                if (command instanceof MoveReplicas batch) {
                    batches.add(batch);
                }
            }
        }
    }

    void passDelay() {
        run(DELAY_SECONDS + 2);
    }

    /** The clock of the new controller has another origin. */
    void changeController() {
        now -= 1_000_000 * SECOND;
        scheduler = new MoveScheduler(settings);
        scheduler.reset(now);
    }

    private ClusterLoad load() {
        List<LoadReport> reports = new ArrayList<>();
        for (int id : image.brokers().keySet()) {
            Map<PartitionId, Replica> replicas = new HashMap<>();
            for (int index = 0; index < partitions().size(); index++) {
                if (partition(index).inSync().contains(id)) {
                    replicas.put(new PartitionId(TOPIC, index), new Replica(0, PARTITION_BYTES, 0, 0));
                }
            }
            var disk = new Directory(directory(id, 0), 1L << 50, usableBytes.getOrDefault(id, 1L << 49), false);
            reports.add(new LoadReport(id, epoch(id), 0, List.of(disk), replicas));
        }
        return new ClusterLoad(reports);
    }

    private long epoch(int id) {
        return Objects.requireNonNull(image.brokers().get(id)).epoch();
    }

    void stop(int... ids) {
        for (int id : ids) {
            apply(new ChangeBrokerState(id, epoch(id), BrokerState.FENCED));
        }
    }

    void start(int id) {
        apply(new ChangeBrokerState(id, epoch(id), BrokerState.UNFENCED));
    }

    /** Fails a log directory that has only one replica. */
    void failDisk(int id, int index) {
        apply(new AssignDirectories(
                id, epoch(id), List.of(new DirectoryAssignment(directory(id, 1), TOPIC, List.of(index)))));
        apply(new MarkDirectoriesOffline(id, epoch(id), List.of(directory(id, 1))));
    }

    /** All available replicas of a partition join the in-sync replicas. */
    void catchUp(int index) {
        PartitionImage partition = partition(index);
        List<InSyncReplica> inSync = partition.replicas().stream()
                .filter(id -> Unavailable.ofReplica(image, partition, id).isEmpty())
                .map(id -> new InSyncReplica(id, epoch(id)))
                .toList();
        var change = new InSyncChange(TOPIC, index, partition.leaderEpoch(), partition.partitionEpoch(), inSync, false);
        apply(new AlterPartitions(partition.leader(), epoch(partition.leader()), List.of(change)));
    }

    CommandResult move(MoveKind kind, int index, List<Integer> replicas) {
        return apply(new MoveReplicas(
                kind,
                "testing",
                List.of(new PartitionMove(TOPIC, index, partition(index).partitionEpoch(), replicas))));
    }

    List<PartitionImage> partitions() {
        return image.topic(TOPIC).orElseThrow().partitions();
    }

    PartitionImage partition(int index) {
        return partitions().get(index);
    }

    List<State> states() {
        return image.moves().outages().stream().map(Outage::state).toList();
    }
}
