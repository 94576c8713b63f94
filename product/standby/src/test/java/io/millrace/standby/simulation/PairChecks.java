package io.millrace.standby.simulation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.Step;
import io.millrace.standby.simulation.ModelLog.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Checks the {@link PairInvariant}s. It keeps its own record of what clients have written and read. */
final class PairChecks {
    /** Rounds of each director after which two clusters that reach each other must agree. */
    private static final int ROUNDS_TO_AGREE = 6;

    private final SimulatedPair pair;

    /** Feature level 11 promises neither one primary nor a refusal of partial transactions. */
    private final boolean hasEpochs;

    private final Map<Long, List<Written>> byTransaction = new HashMap<>();
    private final Map<Long, Long> committedMs = new HashMap<>();
    private final Map<Long, Long> writtenMs = new HashMap<>();
    private final Map<String, Set<Long>> consumed = new HashMap<>();

    /** The origins of topics that a user has deleted in either cluster. */
    private final Set<String> retired = new HashSet<>();

    /** The transactions that an operator has allowed to be visible in part. */
    private final Set<Long> excused = new HashSet<>();

    private final Map<ModelCluster, Forced> forced = new HashMap<>();
    private final Map<ModelCluster, Map<TopicPartition, Long>> handedOver = new HashMap<>();
    private final Map<ModelCluster, Integer> calmRounds = new HashMap<>();
    private Predicate<String> selection = _ -> true;
    private boolean maySplit;

    /** Whether older disks have lost what clients were promised, and the clusters may have mixed two histories since. */
    private boolean hasMixedHistories;

    private boolean hasOlderPrimary;

    /** The records that a primary has lost by starting from older disks. */
    private final Map<ModelCluster, Set<Entry>> lostWithDisks = new HashMap<>();

    private record Written(TopicPartition partition, String origin, Entry entry) {}

    /** @param mustStay the records that the status has promised to keep */
    private record Forced(
            StandbyStatus status,
            boolean isStatusFresh,
            boolean allowsPartial,
            ModelDisk before,
            Map<TopicPartition, List<Entry>> mustStay) {}

    PairChecks(SimulatedPair pair, boolean hasEpochs) {
        this.pair = pair;
        this.hasEpochs = hasEpochs;
    }

    // ---- what clients and the operator do

    void written(ModelCluster cluster, TopicPartition partition, Entry entry) {
        writtenMs.put(entry.id(), pair.nowMs);
        if (committedMs.containsKey(entry.transaction())) {
            excused.add(entry.transaction()); // older disks have reopened it, and the standby may have its first commit
        }
        byTransaction
                .computeIfAbsent(entry.transaction(), _ -> new ArrayList<>())
                .add(new Written(partition, cluster.disk.origins.getOrDefault(partition.topic(), ""), entry));
    }

    void committed(ModelCluster cluster, long transaction) {
        committedMs.put(transaction, pair.nowMs);
        for (Written written : byTransaction.getOrDefault(transaction, List.of())) {
            if (!hasMixedHistories
                    && !hasOlderPrimary
                    && !retired.contains(written.origin())
                    && cluster.disk.logs.containsKey(written.partition())) {
                boolean isReplaced = cluster.mark(written.partition().topic()).isReadOnly()
                        && cluster.role().kind() != PairRole.Kind.YIELDING;
                PairInvariant.COMMIT_IS_KEPT.require(
                        !isReplaced && cluster.log(written.partition()).open().containsKey(transaction),
                        () -> cluster + " commits " + written);
            }
        }
    }

    void offsetCommitted(ModelCluster cluster, String group, TopicPartition partition) {
        RoleEpoch epoch = cluster.role().epoch();
        boolean isReplaced = handedOver.containsKey(cluster)
                || (epoch.number() > 0 && !epoch.primaryId().equals(cluster.id));
        PairInvariant.ONE_PRIMARY.require(
                !isReplaced
                        || isOwn(cluster, group)
                        || cluster.mark(partition.topic()).role() != CopyMark.Role.HELD,
                () -> cluster + " takes offsets of " + partition + ", but knows that it is no longer the primary");
    }

    private static boolean isOwn(ModelCluster cluster, String group) {
        return cluster.link().filter(link -> link.isOwnGroup(group)).isPresent();
    }

    void consumed(String group, List<Entry> entries) {
        entries.forEach(
                entry -> consumed.computeIfAbsent(group, _ -> new HashSet<>()).add(entry.id()));
    }

    void deleting(ModelCluster cluster, String topic) {
        retired.add(cluster.disk.origins.get(topic));
    }

    void creating(ModelCluster standby, StandbyLink link) {
        selection = link.selection();
        maySplit |= standby.link().isEmpty();
        disturbed();
    }

    void forcing(ModelCluster cluster, StandbyStatus status, PromoteStandbyCall.Request request) {
        Map<TopicPartition, List<Entry>> mustStay = new HashMap<>();
        if (cluster.role().kind() == PairRole.Kind.STANDBY
                && status.lagMs() != StandbyStatus.UNKNOWN
                && !hasMixedHistories
                && !hasOlderPrimary) {
            long cutMs = pair.nowMs - status.lagMs();
            cluster.other().disk.logs.forEach((partition, log) -> {
                if (cluster.disk.saved.points().containsKey(partition) && isSameTopic(partition.topic())) {
                    mustStay.put(
                            partition,
                            log.visible().stream()
                                    .filter(entry -> acknowledgedMs(entry) < cutMs)
                                    .toList());
                }
            });
        }
        forced.put(
                cluster,
                new Forced(
                        status,
                        cluster.director.hasSeenAllRecords(),
                        request.allowsPartialTransactions(),
                        cluster.disk.copy(),
                        mustStay));
        acceptTriedOffsets(cluster);
        maySplit |= cluster.role().kind() != PairRole.Kind.YIELDING;
        handedOver.clear();
        disturbed();
    }

    private long acknowledgedMs(Entry entry) {
        return committedMs.getOrDefault(entry.transaction(), writtenMs.getOrDefault(entry.id(), 0L));
    }

    private boolean isSameTopic(String name) {
        return Objects.equals(pair.east.disk.origins.get(name), pair.west.disk.origins.get(name));
    }

    /** A standby from older disks has lost nothing. A primary has, but a standby that notices it must still be right about its own records. */
    void disksReplaced(ModelCluster cluster, ModelDisk lost) {
        boolean hasSameRole = StandbyMarks.role(lost.image, cluster.other().id).equals(cluster.role())
                && StandbyMarks.link(lost.image).equals(cluster.link());
        if (hasSameRole && cluster.link().isEmpty() && pair.hasLostHistory(cluster.other())) {
            hasOlderPrimary = true;
            Set<Entry> gone = lostWithDisks.computeIfAbsent(cluster, _ -> new HashSet<>());
            lost.logs.values().forEach(log -> gone.addAll(log.entries));
            cluster.disk.logs.values().forEach(log -> log.entries.forEach(gone::remove));
            cluster.other().director.recordsArrived();
        } else {
            hasMixedHistories |= !hasSameRole
                    || cluster.role().kind() != PairRole.Kind.STANDBY
                    || lost.logs.keySet().stream()
                            .anyMatch(each ->
                                    !StandbyMarks.of(lost.image, each.topic()).isCopy());
        }
        maySplit = true;
        forced.remove(cluster);
        handedOver.clear();
        disturbed();
    }

    void disturbed() {
        calmRounds.clear();
    }

    // ---- checks

    void roundEnded(ModelCluster cluster) {
        if (pair.reaches(pair.east)) {
            calmRounds.merge(cluster, 1, Integer::sum);
        }
    }

    /** The round has begun after the commit. One that ends early, as after a change of the roles, promises nothing. */
    void roundAfterFirstCommit(ModelCluster standby, String group, TopicPartition partition) {
        String sourceId = standby.other()
                .image()
                .topic(partition.topic())
                .orElseThrow()
                .id()
                .toString();
        boolean hasFollowed = standby.director.nextStep() instanceof Step.End end
                && end.problem().isEmpty()
                && !end.equals(Step.End.AGAIN)
                && standby.link().filter(StandbyLink::copies).isPresent()
                && standby.mark(partition.topic()).isCopy()
                && standby.mark(partition.topic()).sourceId().equals(sourceId)
                && standby.disk.logs.containsKey(partition);
        PairInvariant.NO_GROUP_SKIPS.require(
                !hasFollowed
                        || standby.disk.groups.getOrDefault(group, Map.of()).containsKey(partition),
                () -> group + " has no offset of " + partition + " in " + standby);
    }

    void afterEvent() {
        boolean mustAgree = pair.clusters().stream()
                .allMatch(cluster ->
                        calmRounds.getOrDefault(cluster, 0) >= ROUNDS_TO_AGREE && !forced.containsKey(cluster));
        boolean isPaired = pair.clusters().stream()
                .anyMatch(cluster -> StandbyMarks.linkOrFormer(cluster.image()).isPresent());
        if (hasEpochs && isPaired && (mustAgree || !maySplit)) {
            for (String topic : pair.east.disk.origins.keySet()) {
                boolean takeBoth = isSameTopic(topic)
                        && selection.test(topic)
                        && pair.clusters().stream()
                                .noneMatch(cluster -> cluster.mark(topic).isReadOnly());
                PairInvariant.ONE_PRIMARY.require(!takeBoth, () -> "both clusters take records for " + topic);
            }
            PairInvariant.ONE_PRIMARY.require(
                    pair.east.link().isPresent() || pair.west.link().isPresent(), () -> "both clusters are primaries");
            maySplit = false;
        }
        handedOver.forEach((cluster, ends) ->
                ends.forEach((partition, end) -> PairInvariant.FORMER_PRIMARY_CAN_FOLLOW.require(
                        cluster.mark(partition.topic()).role() != CopyMark.Role.HELD
                                || !cluster.disk.logs.containsKey(partition)
                                || cluster.log(partition).end() <= end,
                        () -> partition + " has grown in " + cluster + " since the handover")));
    }

    void truncating(ModelCluster cluster, TopicPartition partition, long offset) {
        handedOver
                .values()
                .forEach(ends ->
                        ends.remove(partition, cluster.mark(partition.topic()).isCopy() ? offset : -1));
        PairInvariant.CLEANUP_IS_NOT_UNDONE.require(
                offset == 0 || offset >= cluster.log(partition).compactedEnd || hasMixedHistories,
                () -> cluster + " truncates " + partition + " to " + offset + ", but has compacted it up to "
                        + cluster.log(partition).compactedEnd);
    }

    void roleChanged(ModelCluster cluster, ClusterImage before) {
        pair.trace(() -> StepTexts.state(cluster));
        Optional<StandbyLink.Phase> earlier = StandbyMarks.link(before).map(StandbyLink::phase);
        Optional<StandbyLink.Phase> phase = cluster.link().map(StandbyLink::phase);
        if (StandbyMarks.role(before, cluster.other().id).kind() == PairRole.Kind.YIELDING
                && cluster.role().kind() == PairRole.Kind.STANDBY) {
            checkHandover(cluster, cluster.other());
        }
        if (earlier.equals(phase)) {
            return;
        }
        disturbed();
        Forced force = earlier.equals(Optional.of(StandbyLink.Phase.FORCED)) ? forced.remove(cluster) : null;
        if (phase.equals(Optional.of(StandbyLink.Phase.PROMOTED))) {
            if (force != null) {
                checkLoss(cluster, force);
            } else if (!hasEpochs
                    && cluster.other().link().filter(StandbyLink::copies).isPresent()) {
                checkRecords(cluster.other(), cluster);
            }
            checkTransactions(cluster, force != null && force.allowsPartial());
            checkGroups(cluster);
            hasMixedHistories |= hasOlderPrimary;
        }
    }

    private void checkRecords(ModelCluster primary, ModelCluster standby) {
        primary.disk.logs.forEach((partition, log) -> PairInvariant.SWITCH_LOSES_NOTHING.require(
                hasMixedHistories
                        || primary.mark(partition.topic()).role() != CopyMark.Role.HELD
                        || !selection.test(partition.topic())
                        || retired.contains(primary.disk.origins.get(partition.topic()))
                        || (standby.disk.logs.containsKey(partition)
                                && standby.log(partition).visible().equals(log.visible())),
                () -> standby + " lacks records of " + partition));
    }

    private void checkHandover(ModelCluster primary, ModelCluster standby) {
        PairInvariant.FORMER_PRIMARY_CAN_FOLLOW.require(
                !pair.isOneWay, () -> primary + " hands over, but cannot reach " + standby);
        checkRecords(primary, standby);
        if (hasMixedHistories) {
            return;
        }
        PairInvariant.SWITCH_LOSES_NOTHING.require(
                standby.disk.schemas >= primary.disk.schemas, () -> standby + " lacks schemas");
        Predicate<TopicPartition> isShared = partition -> isSameTopic(partition.topic())
                && standby.mark(partition.topic()).isCopy()
                && selection.test(partition.topic());
        for (String group : Sets.union(primary.disk.groups.keySet(), standby.disk.groups.keySet())) {
            List<Map<TopicPartition, Long>> offsets = pair.clusters().stream()
                    .map(cluster -> Maps.transformValues(
                            Maps.filterKeys(cluster.disk.groups.getOrDefault(group, Map.of()), isShared::test),
                            GroupProgress.Position::offset))
                    .toList();
            PairInvariant.SWITCH_LOSES_NOTHING.require(
                    !hasEpochs || isOwn(standby, group) || offsets.getFirst().equals(offsets.getLast()),
                    () -> group + " has " + offsets);
        }
        handedOver.clear();
        handedOver.put(
                primary,
                new HashMap<>(Maps.transformValues(Maps.filterKeys(standby.disk.logs, isShared::test), ModelLog::end)));
    }

    private void checkLoss(ModelCluster cluster, Forced force) {
        Map<String, Long> lost = new HashMap<>();
        force.before().logs.forEach((partition, before) -> {
            if (StandbyMarks.of(force.before().image, partition.topic()).isCopy()
                    && cluster.disk.logs.containsKey(partition)) {
                ModelLog after = cluster.log(partition);
                PairInvariant.LOSS_WAS_SHOWN.require(
                        before.entries.subList(0, (int) after.end()).equals(after.entries),
                        () -> partition + " has lost more than its end");
                lost.merge(
                        partition.topic(),
                        (long) before.visible().size() - after.visible().size(),
                        Long::sum);
                PairInvariant.LOSS_WAS_SHOWN.require(
                        after.visible().containsAll(force.mustStay().getOrDefault(partition, List.of())),
                        () -> partition + " has lost records from before the lag");
            }
        });
        for (StandbyStatus.Topic topic : force.status().topics()) {
            PairInvariant.LOSS_WAS_SHOWN.require(
                    !force.isStatusFresh()
                            || topic.atRisk() == StandbyStatus.UNKNOWN
                            || lost.getOrDefault(topic.name(), 0L) <= topic.atRisk(),
                    () -> cluster + " has lost " + lost + ", and has shown " + topic);
        }
    }

    /**
     * A reader of the standby has really read its records, and nothing can reset it without the primary. That counts from the start of a
     * forced promotion, which can move the offset back, and then be overridden before its end.
     */
    private void acceptTriedOffsets(ModelCluster cluster) {
        cluster.disk.groups.forEach((group, positions) -> positions.forEach((partition, position) -> {
            if (cluster.mark(partition.topic()).isReadOnly()
                    && position.metadata().equals("tried")) {
                consumed(
                        group,
                        cluster.log(partition).entries.stream()
                                .limit(position.offset())
                                .toList());
            }
        }));
    }

    private void checkTransactions(ModelCluster cluster, boolean allowsPartial) {
        Set<Entry> visible = cluster.disk.logs.entrySet().stream()
                .filter(log -> isChecked(
                        log.getKey(),
                        cluster.disk.origins.getOrDefault(log.getKey().topic(), "")))
                .flatMap(log -> log.getValue().visible().stream())
                .collect(Collectors.toSet());
        for (long transaction :
                visible.stream().map(Entry::transaction).collect(Collectors.toCollection(TreeSet::new))) {
            Optional<Written> missing = byTransaction.getOrDefault(transaction, List.of()).stream()
                    .filter(written -> transaction != ModelLog.NO_TRANSACTION
                            && isChecked(written.partition(), written.origin())
                            && !visible.contains(written.entry()))
                    .findFirst();
            if (missing.isPresent()
                    && (allowsPartial
                            || lostWithDisks
                                    .getOrDefault(cluster, Set.of())
                                    .contains(missing.get().entry())
                            || isPartialInOlderPrimary(cluster.other(), missing.get()))) {
                excused.add(transaction);
            }
            PairInvariant.TRANSACTIONS_ARE_WHOLE.require(
                    missing.isEmpty() || excused.contains(transaction) || hasMixedHistories || !hasEpochs,
                    () -> cluster + " shows a transaction without " + missing.orElseThrow());
        }
    }

    /** Older disks can reopen a transaction without its later records. If the primary then commits it, an exact copy lacks them too. */
    private boolean isPartialInOlderPrimary(ModelCluster primary, Written missing) {
        List<Entry> shown = primary.disk.logs.values().stream()
                .flatMap(log -> log.visible().stream())
                .filter(entry -> entry.transaction() == missing.entry().transaction())
                .toList();
        return hasOlderPrimary && !shown.isEmpty() && !shown.contains(missing.entry());
    }

    private boolean isChecked(TopicPartition partition, String origin) {
        return selection.test(partition.topic()) && !retired.contains(origin);
    }

    /**
     * No group has to read what the primary has purged. Such records count as consumed, but a primary from older disks has purged other records
     * than the standby has at those offsets.
     */
    private long firstOwed(ModelCluster cluster, TopicPartition partition) {
        ModelLog other = cluster.other().disk.logs.get(partition);
        return other != null && lostWithDisks.containsKey(cluster.other()) ? other.start : 0;
    }

    void checkGroups(ModelCluster cluster) {
        cluster.disk.groups.forEach((group, positions) -> positions.forEach((partition, position) -> {
            ModelLog log = cluster.log(partition);
            List<Entry> passed = new ArrayList<>(
                    log.visible(Math.min(firstOwed(cluster, partition), position.offset()), position.offset()));
            position.finished()
                    .forEach(batch -> passed.addAll(log.visible(batch.firstOffset(), batch.lastOffset() + 1)));
            boolean isWithinLog = position.offset() <= log.end()
                    && position.finished().stream().allMatch(batch -> batch.lastOffset() < log.end());
            PairInvariant.NO_GROUP_SKIPS.require(
                    hasMixedHistories
                            || position.metadata().equals("tried")
                            || (isWithinLog
                                    && passed.stream()
                                            .allMatch(entry -> consumed.getOrDefault(group, Set.of())
                                                    .contains(entry.id()))),
                    () -> group + " in " + cluster + " is at " + position + " of " + partition);
        }));
    }
}
