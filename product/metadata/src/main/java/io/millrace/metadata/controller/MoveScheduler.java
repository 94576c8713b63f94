package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.RecordOutages;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.load.LoadReports;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the controller restores replica sets by itself (decision 0036). It revises the automatic moves in progress, rebuilds the
 * replicas of absent brokers and failed disks, and adds replicas that are missing because the cluster was smaller, in this order. Then it
 * advances the {@link RequestedMoves}. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class MoveScheduler {
    /** Maximum number of partitions that are copied at once, because copies compete with clients for disk and network. */
    private static final int MAX_COPYING_PARTITIONS = 50;

    /** Checking all partitions takes a while if there are thousands. */
    private static final long CHECK_INTERVAL_NANOS = 200_000_000;

    /** The target of a copy may restart without losing what it has copied. */
    static final long TARGET_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Settings settings;
    private final OutageClock outages = new OutageClock();
    private final RequestedMoves requested = new RequestedMoves();

    /** For lost.replica.replace.after.ms, whose time starts when this controller became active. */
    private final Map<Integer, Long> awaySince = new HashMap<>();

    private Map<Unavailable, State> states = Map.of();
    private long nextCheck;

    /** The inputs of the last check, if it found nothing to do. */
    private @Nullable Inputs idleWith;

    /** @param reportPeriod changes when there may be new load reports, if a repair is due */
    private record Inputs(
            long version,
            Set<Integer> lost,
            Set<Unavailable> due,
            Set<Unavailable> failedTargets,
            boolean hasLoad,
            long reportPeriod) {}

    MoveScheduler(Settings settings) {
        this.settings = settings;
    }

    /**
     * @param addMissing auto.replication.enable
     * @param replaceAfterNanos lost.replica.replace.after.ms; negative if it is disabled
     * @param dynamic reads the settings that can change
     */
    public record Settings(
            boolean addMissing,
            Factors factors,
            long replaceAfterNanos,
            Function<ClusterImage, AutomationSettings> dynamic) {
        public static final Settings DISABLED = new Settings(false, new Factors(1, 1), -1, _ -> AutomationSettings.OFF);

        public AutomationSettings automation(ClusterImage image) {
            return dynamic.apply(image);
        }
    }

    /** The number of copies to start beside those in progress. None until half have finished, so that batches are few. */
    static int batchSize(long copying) {
        return copying > MAX_COPYING_PARTITIONS / 2 ? 0 : (int) (MAX_COPYING_PARTITIONS - copying);
    }

    /** Called when this broker has become the controller. */
    void reset(long now) {
        nextCheck = now;
        awaySince.clear();
        outages.reset();
        requested.reset(now);
        idleWith = null;
    }

    /** Returns the commands that are needed now. The next call must wait until they are applied. */
    List<MetadataCommand> next(ClusterImage image, Optional<ClusterLoad> load, long now) {
        if (now - nextCheck < 0) {
            return List.of();
        }
        nextCheck = now + CHECK_INTERVAL_NANOS;
        AutomationSettings automation = settings.automation(image);
        long delay = automation.repairDelayNanos();
        outages.update(image, now);
        Set<Unavailable> due = automation.repair() ? outages.olderThan(delay) : Set.of();
        Inputs inputs = new Inputs(
                image.version(),
                lostBrokers(image, now),
                due,
                outages.olderThan(Math.min(delay, TARGET_TIMEOUT_NANOS)),
                load.isPresent(),
                due.isEmpty() ? 0 : now / LoadReports.INTERVAL_NANOS);
        List<MetadataCommand> commands = new ArrayList<>();
        if (!inputs.equals(idleWith)) {
            commands.addAll(moves(image, load, automation.repair(), inputs));
            idleWith = commands.isEmpty() ? inputs : null;
        }
        commands.addAll(requested.next(image, now));
        if (automation.repair()) {
            outages.toRecord(states, delay).ifPresent(commands::addFirst);
        } else if (!image.moves().outages().isEmpty()) {
            commands.addFirst(new RecordOutages(List.of()));
        }
        return commands;
    }

    private List<? extends MetadataCommand> moves(
            ClusterImage image, Optional<ClusterLoad> load, boolean isRepairEnabled, Inputs inputs) {
        RebuildPlan plan = new RebuildPlan(image, inputs.due, load);
        states = plan.states();
        List<MoveReplicas> revisions = MoveRevision.plan(image, isRepairEnabled, inputs.failedTargets);
        if (!revisions.isEmpty()) {
            return revisions;
        }
        Optional<MoveReplicas> rebuild = plan.command();
        return rebuild.isPresent() ? List.of(rebuild.get()) : replaceOrAdd(image, inputs.lost);
    }

    private List<MetadataCommand> replaceOrAdd(ClusterImage image, Set<Integer> lost) {
        int maxPartitions = batchSize(ReplicaLayout.countCopying(image));
        if (maxPartitions == 0) {
            return List.of();
        }
        Optional<AlterReassignments> replace = LostReplicaPlacement.plan(image, lost, maxPartitions);
        if (replace.isPresent()) {
            String reason = "replacing replicas, because brokers " + new TreeSet<>(lost)
                    + " are absent for longer than lost.replica.replace.after.ms";
            return commands(image, replace.get(), MoveKind.REPAIR, reason);
        }
        Optional<AlterReassignments> add = settings.addMissing()
                ? MissingReplicaPlacement.plan(image, settings.factors(), maxPartitions)
                : Optional.empty();
        return add.map(plan -> commands(
                        image,
                        plan,
                        MoveKind.GROWTH,
                        "adding missing replicas, because the cluster has brokers for them"))
                .orElse(List.of());
    }

    /** Converts a plan to automatic moves. The reassignment of a user remains one, with a new target. */
    private static List<MetadataCommand> commands(
            ClusterImage image, AlterReassignments plan, MoveKind kind, String reason) {
        List<PartitionMove> moves = new ArrayList<>();
        List<ReplicaTarget> ofUsers = new ArrayList<>();
        for (ReplicaTarget target : plan.targets()) {
            TopicImage topic = image.topic(target.topic()).orElseThrow();
            PartitionImage partition = topic.partitions().get(target.partition());
            if (partition.isReassigning()
                    && image.moves().move(topic.id(), target.partition()).isEmpty()) {
                ofUsers.add(target);
            } else {
                moves.add(new PartitionMove(
                        topic.id(),
                        target.partition(),
                        partition.partitionEpoch(),
                        Objects.requireNonNull(target.replicas())));
            }
        }
        List<MetadataCommand> commands = new ArrayList<>();
        if (!moves.isEmpty()) {
            commands.add(new MoveReplicas(kind, reason, moves));
        }
        if (!ofUsers.isEmpty()) {
            commands.add(new AlterReassignments(ofUsers, plan.allowReplicationFactorChange()));
        }
        return commands;
    }

    private Set<Integer> lostBrokers(ClusterImage image, long now) {
        if (settings.replaceAfterNanos() < 0) {
            return Set.of();
        }
        Set<Integer> away = new HashSet<>(image.replicas().loads().keySet());
        away.removeIf(id -> isUnfenced(image.brokers().get(id)) || image.moves().isInMaintenance(id));
        awaySince.keySet().retainAll(away);
        away.forEach(id -> awaySince.putIfAbsent(id, now));
        away.removeIf(id -> now - awaySince.getOrDefault(id, now) < settings.replaceAfterNanos());
        return away;
    }

    private static boolean isUnfenced(@Nullable BrokerRegistration broker) {
        return broker != null && !broker.fenced();
    }
}
