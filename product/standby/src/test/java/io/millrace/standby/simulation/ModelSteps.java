package io.millrace.standby.simulation;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.records.PartitionRange;
import io.millrace.standby.machine.BrokerDefaults;
import io.millrace.standby.machine.ClusterCut;
import io.millrace.standby.machine.Descriptions;
import io.millrace.standby.machine.GroupEdit;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.PairRules;
import io.millrace.standby.machine.SavedCut;
import io.millrace.standby.machine.Step;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Executes the steps of one run of a state machine on the models, and plants the bugs. */
final class ModelSteps {
    static final String QUEUE = "queue";
    static final String DEAD_LETTERS = "letters";

    private static final Map<String, String> DEFAULTS = Map.of(
            TopicConfig.RETENTION_MS_CONFIG,
            "604800000",
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_DELETE);

    private final ModelCluster own;
    private final SimulatedPair pair;

    // only for planted bugs
    private final Map<Step.Side, Map<TopicPartition, Long>> lastEnds = new EnumMap<>(Step.Side.class);
    private final SortedMap<String, Map<TopicPartition, GroupProgress.Position>> writtenGroups = new TreeMap<>();

    ModelSteps(ModelCluster own) {
        this.own = own;
        this.pair = own.pair;
    }

    Supplier<Step> execute(Step step) {
        return switch (step) {
            case Step.End end -> () -> end;
            case Step.Submit each ->
                after(() -> each.commands().stream().filter(this::isApplied).forEach(own::apply), each.then());
            case Step.Describe each -> with(describe(each.request()), each.then());
            case Step.ReadStatus each -> with(at(each.side()).director.status(), each.then());
            case Step.Probe each ->
                with(
                        pair.reaches(other()) || pair.bug == PairBug.WAY_BACK_IS_NOT_PROBED ? "" : "Cannot connect.",
                        each.then());
            case Step.Hold each ->
                after(
                        () -> PairRules.create(other().image(), each.request(), pair.nowMs)
                                .forEach(other()::apply),
                        each.then());
            case Step.Announce each ->
                after(
                        () -> PairRules.announced(other().image(), each.request())
                                .ifPresent(other()::apply),
                        each.then());
            case Step.Count each -> with(count(each.known()), each.then());
            case Step.ReadOffsets each -> with(offsets(each), each.then());
            case Step.FindTimes each -> with(firstSince(each.timesMs()), each.then());
            case Step.ReadSizes each ->
                with(Map.copyOf(Maps.transformValues(own.disk.logs, log -> log.end() - log.start)), each.then());
            case Step.ReadProducers each -> with(producers(at(each.side()), each.partitions()), each.then());
            case Step.FindOffsetTransactions each -> with(offsetTransactions(each), each.then());
            case Step.FindCommits each ->
                with(
                        each.ranges().stream().collect(Collectors.toMap(PartitionRange::partition, this::firstCommit)),
                        each.then());
            case Step.Fence each -> after(() -> fence(each), each.then());
            case Step.Abort each -> after(() -> each.transactions().forEach(this::abort), each.then());
            case Step.Purge each ->
                after(
                        () -> each.starts().forEach((partition, start) -> log(own, partition).start = start),
                        each.then());
            case Step.TakeCut each -> with(cut(at(each.side()), each.topicIds()), each.then());
            case Step.ReadGroups each -> with(groups(at(each.side())), each.then());
            case Step.ReadSavedCut each -> with(own.disk.saved, each.then());
            case Step.SaveCut each -> after(() -> save(each.changes()), each.then());
            case Step.DeleteSavedCut each -> after(() -> own.disk.saved = SavedCut.NONE, each.then());
            case Step.EditGroups each ->
                with(
                        each.edits().stream()
                                .filter(edit -> !tryEdit(edit))
                                .map(edit -> edit.set().name())
                                .toList(),
                        each.then());
            case Step.RemoveMembers each ->
                after(
                        () -> own.running.removeIf(group -> each.groups().contains(group) && !group.startsWith(QUEUE)),
                        each.then());
            case Step.DeleteUnusedGroups each -> after(() -> each.groups().forEach(own::deleteIfUnused), each.then());
            case Step.RenewGroups each -> each.then();
            case Step.ReadTopics each -> with(definitions(other().image(), each.names()), each.then());
            case Step.ReadDefaults each -> with(new BrokerDefaults(List.of(DEFAULTS)), each.then());
            case Step.CopyTopics each -> with(copy(each.topics()), each.then());
            case Step.DeleteTopics each ->
                after(
                        () -> each.topics().forEach(topic -> own.apply(new MetadataCommand.DeleteTopic(topic.id()))),
                        each.then());
            case Step.ReadPolicies each -> with(ClusterPolicies.NONE, each.then());
            case Step.ReadQueues each -> with(queues(each.topics()), each.then());
            case Step.CopyPolicies each -> each.then();
            case Step.FindSchemaChange each -> with(schemaState(), each.then());
            case Step.CopySchemas each -> copySchemas(each);
        };
    }

    private static <T> Supplier<Step> with(T result, Function<T, Step> then) {
        return () -> then.apply(result);
    }

    private static Supplier<Step> after(Runnable effect, Supplier<Step> then) {
        effect.run();
        return then;
    }

    /** The planted fault also leaves the copies running after older disks. */
    private boolean isApplied(MetadataCommand command) {
        return pair.bug != PairBug.RISK_IS_NOT_MEASURED_AFTER_OLDER_DISKS
                || !(command instanceof MetadataCommand.ChangeState change)
                || change.changes().stream().noneMatch(each -> each.part().equals(StateParts.COPY_STOPS));
    }

    private ModelCluster other() {
        if (!pair.reaches(own)) {
            throw new NetworkException("The other cluster does not answer.");
        }
        return own.other();
    }

    private ModelCluster at(Step.Side side) {
        return side == Step.Side.OWN ? own : other();
    }

    private static ModelLog log(ModelCluster cluster, TopicPartition partition) {
        return Optional.ofNullable(cluster.disk.logs.get(partition))
                .orElseThrow(() -> new UnknownTopicOrPartitionException(partition + " does not exist."));
    }

    private DescribePrimaryCall.Primary describe(DescribePrimaryCall.Request request) {
        DescribePrimaryCall.Primary real = Descriptions.of(other().image(), request);
        return pair.bug != PairBug.ROLES_HAVE_NO_EPOCH
                ? real
                : new DescribePrimaryCall.Primary(
                        real.clusterId(),
                        real.standbyOf(),
                        real.topics(),
                        real.users(),
                        real.count(),
                        real.settings(),
                        real.progress(),
                        Optional.empty());
    }

    private Step.SchemaState schemaState() {
        return new Step.SchemaState(pair.hasSchemaConflict || other().disk.schemas > own.disk.schemas, List.of());
    }

    private Supplier<Step> copySchemas(Step.CopySchemas step) {
        if (pair.hasSchemaConflict && !step.replaces()) {
            return with("An id has two meanings.", step.ifConflict());
        }
        pair.hasSchemaConflict = false;
        int before = own.disk.schemas;
        own.disk.schemas = Math.max(before, other().disk.schemas);
        return with(own.disk.schemas != before, step.then());
    }

    private long count(long known) {
        long present = Descriptions.count(other().image(), own.id);
        if (present >= known) {
            other().apply(new MetadataCommand.ChangeState(StateParts.COPY_COUNTS.set(own.id, ++present)));
        }
        return present;
    }

    private Map<TopicPartition, Long> offsets(Step.ReadOffsets step) {
        ModelCluster cluster = at(step.side());
        boolean isFrozen = pair.bug == PairBug.RISK_IS_NOT_MEASURED_AFTER_OLDER_DISKS
                && pair.hasLostHistory(own)
                && own.link().orElseThrow().copies();
        if (isFrozen && lastEnds.containsKey(step.side())) {
            return lastEnds.get(step.side());
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : step.partitions()) {
            Optional.ofNullable(cluster.disk.logs.get(partition))
                    .ifPresent(log -> offsets.put(
                            partition,
                            switch (step.bound()) {
                                case START -> log.start;
                                case STABLE -> log.stable();
                                case END -> log.end();
                            }));
        }
        if (step.bound() == Step.Bound.END) {
            lastEnds.put(step.side(), offsets);
        }
        return offsets;
    }

    private Map<TopicPartition, List<ProducerState>> producers(ModelCluster cluster, List<TopicPartition> partitions) {
        Map<TopicPartition, List<ProducerState>> producers = new HashMap<>();
        for (TopicPartition partition : partitions) {
            ModelLog log = log(cluster, partition);
            List<ProducerState> states = new ArrayList<>();
            log.open()
                    .forEach((id, offset) ->
                            states.add(new ProducerState(id, 0, 0, 0, OptionalInt.empty(), OptionalLong.of(offset))));
            if (pair.bug == PairBug.NEW_TOPICS_SPOIL_THE_CUT
                    || log.entries.stream().anyMatch(entry -> entry.type() != ModelLog.Type.RECORD)) {
                states.add(new ProducerState(0, 0, 0, 0, OptionalInt.of(0), OptionalLong.empty()));
            }
            producers.put(partition, states);
        }
        return producers;
    }

    private long firstCommit(PartitionRange range) {
        List<ModelLog.Entry> entries = log(own, range.partition()).entries;
        return LongStream.range(range.start(), range.end())
                .filter(offset -> entries.get((int) offset).type() == ModelLog.Type.COMMIT
                        && pair.bug != PairBug.PROMOTION_KEEPS_ALL_COMMITS)
                .findFirst()
                .orElse(range.end());
    }

    private Set<Long> offsetTransactions(Step.FindOffsetTransactions step) {
        return at(step.side()).disk.pendingOffsets.entrySet().stream()
                .filter(each -> pair.bug != PairBug.SWITCH_IGNORES_PENDING_OFFSETS
                        && step.counts()
                                .test(
                                        each.getValue().group(),
                                        each.getValue().partition().topic()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void fence(Step.Fence step) {
        ModelCluster cluster = at(step.side());
        if (pair.bug != PairBug.PRODUCERS_ARE_NOT_FENCED || step.side() == Step.Side.OTHER) {
            for (long transaction : List.copyOf(cluster.disk.transactions.keySet())) {
                if (step.producerIds().map(ids -> ids.contains(transaction)).orElse(true)) {
                    var _ = cluster.end(transaction, ModelLog.Type.ABORT);
                }
            }
        }
        cluster.writeMarkers(Integer.MAX_VALUE);
    }

    private void abort(AbortTransactionSpec transaction) {
        var _ = log(own, transaction.topicPartition());
        own.writeMarker(transaction.topicPartition(), transaction.producerId(), ModelLog.Type.ABORT);
    }

    private ClusterCut cut(ModelCluster cluster, List<String> topicIds) {
        cluster.writeMarkers(Integer.MAX_VALUE);
        Map<String, List<Long>> ends = new HashMap<>();
        cluster.disk.logs.forEach((partition, log) -> {
            if (topicIds.contains(
                    cluster.image().topic(partition.topic()).orElseThrow().id().toString())) {
                ends.computeIfAbsent(partition.topic(), _ -> new ArrayList<>()).add(log.end());
            }
        });
        SortedMap<String, Map<TopicPartition, GroupProgress.Position>> all = new TreeMap<>(cluster.disk.groups);
        if (cluster == own && pair.bug == PairBug.GROUPS_ARE_COMPARED_WITH_A_MEMORY) {
            all.putAll(writtenGroups);
        }
        all.put(
                SavedCut.GROUP,
                Maps.transformValues(
                        cluster.disk.saved.points(),
                        point -> new GroupProgress.Position(point.end(), "time", List.of())));
        List<GroupProgress> groups = new ArrayList<>();
        all.forEach((name, positions) -> groups.add(new GroupProgress(
                name,
                name.startsWith(QUEUE),
                Map.copyOf(Maps.filterKeys(positions, partition -> ends.containsKey(partition.topic()))))));
        groups.removeIf(group -> group.positions().isEmpty());
        return new ClusterCut(ends, groups);
    }

    private Map<TopicPartition, Long> firstSince(Map<TopicPartition, Long> timesMs) {
        return Maps.toMap(
                timesMs.keySet(), partition -> log(other(), partition).firstSince(timesMs.getOrDefault(partition, 0L)));
    }

    private List<GroupProgress> groups(ModelCluster cluster) {
        return cluster.disk.groups.entrySet().stream()
                .filter(_ -> pair.bug != PairBug.NEW_GROUPS_WAIT_FOR_A_CUT)
                .map(group -> new GroupProgress(
                        group.getKey(),
                        group.getKey().startsWith(QUEUE),
                        Map.copyOf(Maps.transformValues(
                                group.getValue(),
                                position -> new GroupProgress.Position(position.offset(), "", List.of())))))
                .toList();
    }

    private void save(SavedCut changes) {
        changes.points().keySet().forEach(partition -> log(own, partition));
        Map<TopicPartition, SavedCut.Point> points = new HashMap<>(own.disk.saved.points());
        changes.points()
                .forEach((partition, point) -> PairInvariant.CUT_NEVER_GOES_BACK.require(
                        point.end()
                                >= Math.min(
                                        points.getOrDefault(partition, point).end(),
                                        log(own, partition).end()),
                        () -> own + " moves the cut of " + partition + " back to " + point));
        points.putAll(changes.points());
        own.disk.saved = new SavedCut(points, Math.max(own.disk.saved.timeMs(), changes.timeMs()));
    }

    private boolean tryEdit(GroupEdit edit) {
        String name = edit.set().name();
        if (name.equals(SavedCut.GROUP)) {
            own.keepSaved(partition -> !edit.set().positions().containsKey(partition));
            return true;
        }
        boolean hasMembers = own.running.contains(name);
        if (hasMembers && !isAcceptedBesideMembers(edit)) {
            return false;
        }
        edit.set().positions().keySet().forEach(partition -> log(own, partition));
        Map<TopicPartition, GroupProgress.Position> positions =
                own.disk.groups.computeIfAbsent(name, _ -> new HashMap<>());
        if (!hasMembers && pair.bug != PairBug.DELETED_GROUPS_STAY) {
            positions.keySet().removeAll(edit.deleted());
        }
        edit.set()
                .positions()
                .forEach((partition, position) -> positions.merge(
                        partition,
                        position,
                        (old, next) -> pair.bug == PairBug.QUEUES_KEEP_FINISHED_JOBS
                                ? new GroupProgress.Position(next.offset(), next.metadata(), old.finished())
                                : keepingTried(name, partition, old, next)));
        writtenGroups.put(name, Map.copyOf(positions));
        if (positions.isEmpty()) {
            own.disk.groups.remove(name);
        }
        return !hasMembers || edit.deleted().isEmpty();
    }

    private boolean isAcceptedBesideMembers(GroupEdit edit) {
        return pair.bug != PairBug.GROUPS_WITH_MEMBERS_GET_NO_OFFSETS
                && edit.set().positions().keySet().stream()
                        .allMatch(partition ->
                                ReadOnly.copiesOffsets(own.image(), edit.set().name(), partition.topic()));
    }

    /**
     * Until a cut has a group's first commit, the standby keeps its own offset, within the cut. Moving it back to the cut drops its metadata,
     * by which the checks know an offset that the group has reached in this cluster.
     */
    private GroupProgress.Position keepingTried(
            String group, TopicPartition partition, GroupProgress.Position old, GroupProgress.Position next) {
        GroupProgress.Position ofPrimary =
                own.other().disk.groups.getOrDefault(group, Map.of()).get(partition);
        boolean isOwnOffset = old.metadata().equals("tried")
                && next.offset() < old.offset()
                && ofPrimary != null
                && ofPrimary.offset() < next.offset();
        return isOwnOffset ? new GroupProgress.Position(next.offset(), old.metadata(), next.finished()) : next;
    }

    private static List<TopicDefinition> definitions(ClusterImage image, List<String> names) {
        return names.stream()
                .flatMap(name -> image.topic(name).stream())
                .map(topic -> new TopicDefinition(
                        topic.name(),
                        topic.id(),
                        topic.partitions().size(),
                        image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name())),
                        DEFAULTS))
                .toList();
    }

    private Map<String, String> copy(List<TopicDefinition> topics) {
        Map<String, String> refused = new HashMap<>();
        for (TopicDefinition topic : topics) {
            int partitions = own.image()
                    .topic(topic.name())
                    .map(present -> present.partitions().size())
                    .orElse(0);
            if (partitions == 0) {
                own.apply(StandbyMarks.held(own.newTopic(topic.name(), topic.partitions(), topic.own())));
            } else if (partitions < topic.partitions()) {
                own.addPartitions(topic.name(), topic.partitions());
            } else if (partitions > topic.partitions()) {
                refused.put(topic.name(), "It has more partitions here.");
            }
            if (!topic.own().entrySet().stream()
                    .allMatch(each -> own.hasSetting(topic.name(), each.getKey(), each.getValue()))) {
                own.configure(topic.name(), topic.own());
            }
        }
        return refused;
    }

    /** All queues have the same dead-letter topic. */
    private Map<ConfigResource, Map<String, String>> queues(Set<String> topics) {
        return other().disk.groups.entrySet().stream()
                .filter(group -> group.getKey().startsWith(QUEUE)
                        && group.getValue().keySet().stream().anyMatch(partition -> topics.contains(partition.topic())))
                .collect(Collectors.toMap(
                        group -> new ConfigResource(ConfigResource.Type.GROUP, group.getKey()),
                        _ -> Map.of(GroupConfigs.DEAD_LETTER_TOPIC, DEAD_LETTERS)));
    }
}
