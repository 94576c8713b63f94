package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes cuts of the primary, one at a time, and saves each when the leaders have copied its records. The groups then get its offsets, so none is
 * ahead of the records that a forced promotion keeps.
 */
final class Cuts {
    private static final long COMPLETE_INTERVAL_MS_MIN = 5_000;
    private static final long COMPLETE_INTERVAL_MS_MAX = 600_000;

    private final Situation at;
    private final CopiedTopics topics;
    private Optional<Taken> pending = Optional.empty();

    /**
     * @param primary as it was before the cut
     * @param stable the primary's last stable offsets before the cut, which has the markers of all earlier records
     * @param timeMs the time of day of the request
     */
    private record Taken(ClusterCut cut, Primary primary, Map<TopicPartition, Long> stable, long timeMs) {}

    Cuts(Situation at, CopiedTopics topics) {
        this.at = at;
        this.topics = topics;
    }

    void discard() {
        pending = Optional.empty();
    }

    /** A cut that has changed no offset is not stored, so only this run knows its time. */
    Step measureOwn(Supplier<Step> then) {
        return new Step.ReadSavedCut(saved -> {
            SavedCut known = at.found.saved;
            at.found.saved = saved.points().equals(known.points()) && known.timeMs() > saved.timeMs() ? known : saved;
            return measureEnds(then);
        });
    }

    private Step measureEnds(Supplier<Step> then) {
        return at.offsets(
                Step.Side.OWN,
                Step.Bound.END,
                CopyQueries.partitions(CopyQueries.marked(at.image(), CopyMark::isCopy)),
                ends -> {
                    at.found.measured(ends);
                    return then.get();
                });
    }

    /**
     * A forced promotion also keeps records after the saved cut, so their schemas do not wait for the next one.
     *
     * @param then gets the ends of the cut that this round has saved, if any
     */
    Step advance(Primary primary, Function<Optional<Map<TopicPartition, Long>>, Step> then) {
        pending = pending.filter(taken -> canBeReached(taken, primary));
        return pending.map(taken -> SchemaFollowing.copy(at, () -> saveIfReached(taken, primary, then)))
                .orElseGet(() -> takeTwice(primary, then));
    }

    /** The first list of topics is from before the copy of the metadata, which can take longer than the time between two new topics. */
    private Step takeTwice(Primary primary, Function<Optional<Map<TopicPartition, Long>>, Step> then) {
        return take(primary, then, later -> take(later, then, _ -> then.apply(Optional.empty())));
    }

    /** A primary that has lost records or partitions since the cut will never send them. */
    private boolean canBeReached(Taken taken, Primary primary) {
        return taken.cut().ends().entrySet().stream()
                .filter(each -> isSameTopic(taken, primary, each.getKey()))
                .allMatch(each -> each.getValue().size()
                                <= Objects.requireNonNull(primary.topics().get(each.getKey()))
                                        .partitions()
                        && CopyQueries.partitions(each.getKey(), each.getValue().size()).stream()
                                .allMatch(partition -> at.found.primaryEnds.getOrDefault(partition, Long.MAX_VALUE)
                                        >= each.getValue().get(partition.partition())));
    }

    /**
     * The cut also has the topics that this cluster has yet to create, so new topics delay it, but do not make it useless.
     *
     * @param ifUseless gets the primary's state after a cut that may lack a part of a transaction
     */
    private Step take(
            Primary primary,
            Function<Optional<Map<TopicPartition, Long>>, Step> then,
            Function<Primary, Step> ifUseless) {
        long timeMs = at.now.timeMs();
        SortedMap<String, DescribePrimaryCall.Source> covered = topics.covered(primary);
        List<TopicPartition> partitions = covered.entrySet().stream()
                .flatMap(each ->
                        CopyQueries.partitions(each.getKey(), each.getValue().partitions()).stream())
                .toList();
        List<String> ids =
                covered.values().stream().map(DescribePrimaryCall.Source::id).toList();
        return at.offsets(
                Step.Side.OTHER,
                Step.Bound.STABLE,
                partitions,
                stable -> new Step.TakeCut(
                        Step.Side.OTHER, ids, cut -> check(new Taken(cut, primary, stable, timeMs), then, ifUseless)));
    }

    /** A partition that was created during the request is missing in the cut. That matters only if it may have a part of the cut's transactions. */
    private Step check(
            Taken taken, Function<Optional<Map<TopicPartition, Long>>, Step> then, Function<Primary, Step> ifUseless) {
        return PeerContact.describe(
                at,
                false,
                after -> PeerContact.requireHistory(at, after.count(), () -> {
                    List<TopicPartition> missing = new ArrayList<>();
                    topics.covered(after)
                            .forEach((name, source) -> CopyQueries.partitions(name, source.partitions()).stream()
                                    .skip(
                                            isSameTopic(taken, after, name)
                                                    ? taken.cut()
                                                            .ends()
                                                            .getOrDefault(name, List.of())
                                                            .size()
                                                    : 0)
                                    .forEach(missing::add));
                    return Transactions.findTopics(
                            Step.Side.OTHER,
                            missing,
                            spoiling -> !spoiling.isEmpty()
                                    ? ifUseless.apply(after)
                                    : SchemaFollowing.copy(at, () -> {
                                        pending = Optional.of(taken);
                                        return measureEnds(() -> saveIfReached(taken, after, then));
                                    }));
                }));
    }

    private static boolean isSameTopic(Taken taken, Primary primary, String name) {
        return Optional.ofNullable(taken.primary().topics().get(name))
                .map(DescribePrimaryCall.Source::id)
                .equals(Optional.ofNullable(primary.topics().get(name)).map(DescribePrimaryCall.Source::id));
    }

    private Step saveIfReached(Taken taken, Primary primary, Function<Optional<Map<TopicPartition, Long>>, Step> then) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Set<TopicPartition> stopped = new HashSet<>();
        List<TopicPartition> leftOut = new ArrayList<>();
        Set<String> covered = topics.covered(primary).keySet();
        boolean isReached = true;
        for (var each : new TreeMap<>(Maps.filterKeys(
                        taken.cut().ends(), name -> covered.contains(name) && isSameTopic(taken, primary, name)))
                .entrySet()) {
            boolean isCopy = CopyQueries.isCopyOf(at.image(), each.getKey(), primary);
            boolean isStopped =
                    at.found.stopped.contains(each.getKey()) || (isCopy && goesBack(each.getKey(), each.getValue()));
            for (TopicPartition partition :
                    CopyQueries.partitions(each.getKey(), each.getValue().size())) {
                long end = each.getValue().get(partition.partition());
                if (isStopped) {
                    if (isCopy) {
                        stopped.add(partition);
                    }
                    // Equal ends prove nothing: a primary from older disks can have other records at those offsets.
                    if (end > 0 || (isCopy && saved(partition).end() > 0)) {
                        leftOut.add(partition);
                    }
                } else if (isCopy && at.found.ownEnds.getOrDefault(partition, -1L) >= end) {
                    ends.put(partition, end);
                } else {
                    isReached &= end == 0;
                }
            }
        }
        if (!isReached) {
            return then.apply(Optional.empty());
        }
        leftOut.removeIf(partition -> at.newerState().has(StateParts.INCOMPLETE_COPIES, partition.topic()));
        return Transactions.findTopics(
                Step.Side.OTHER,
                leftOut,
                incomplete -> at.markIncomplete(
                        incomplete, () -> save(taken, primary, ends, stopped, () -> then.apply(Optional.of(ends)))));
    }

    /**
     * Whether the primary has lost records of an earlier cut. The leaders stop such a topic too, but may notice it later. If the cut went back, a
     * forced promotion would remove the transactions that only this cluster has.
     */
    private boolean goesBack(String topic, List<Long> ends) {
        return CopyQueries.partitions(topic, ends.size()).stream()
                .anyMatch(partition -> ends.get(partition.partition())
                        < Math.min(saved(partition).end(), at.found.ownEnds.getOrDefault(partition, Long.MAX_VALUE)));
    }

    /** See {@link GroupFollowing#start}. The pending cut gets the groups too, or it would remove them again. */
    Step startGroups(Primary primary, Supplier<Step> then) {
        return GroupFollowing.start(at, primary, groups -> {
            pending = pending.map(taken ->
                    new Taken(taken.cut().withMissing(groups), taken.primary(), taken.stable(), taken.timeMs()));
            return then.get();
        });
    }

    private SavedCut.Point saved(TopicPartition partition) {
        return at.found.saved.of(partition, StandbyMarks.of(at.image(), partition.topic()));
    }

    /** All commits in a topic that the primary had deleted lie before the cut, so a forced promotion can keep its whole copy. */
    private Step save(
            Taken taken,
            Primary primary,
            Map<TopicPartition, Long> ends,
            Set<TopicPartition> stopped,
            Supplier<Step> then) {
        Map<TopicPartition, SavedCut.Point> points = new HashMap<>(at.found.saved.points());
        ends.forEach((partition, end) -> points.put(
                partition,
                new SavedCut.Point(end, Math.min(end, taken.stable().getOrDefault(partition, StandbyStatus.UNKNOWN)))));
        List<TopicImage> orphans = new ArrayList<>(CopyQueries.orphans(at.image(), taken.primary()));
        orphans.retainAll(CopyQueries.orphans(at.image(), primary));
        for (TopicPartition partition : CopyQueries.partitions(orphans)) {
            Optional.ofNullable(at.found.ownEnds.get(partition))
                    .ifPresent(end -> points.put(partition, new SavedCut.Point(end, end)));
        }
        Map<TopicPartition, SavedCut.Point> changed = new HashMap<>(points);
        at.found.saved.points().forEach(changed::remove);
        Supplier<Step> afterSaving = () -> {
            pending = Optional.empty();
            return markComplete(
                    primary,
                    ends,
                    () -> noteTime(
                            taken.timeMs(),
                            ends.keySet(),
                            () -> GroupFollowing.copy(at, taken.cut(), ends, stopped, () -> {
                                at.found.saved = new SavedCut(points, taken.timeMs());
                                return then.get();
                            })));
        };
        Map<TopicPartition, Long> primaryEnds = new HashMap<>(at.found.primaryEnds);
        ends.forEach((partition, end) -> primaryEnds.merge(partition, end, Math::max));
        at.found.primaryEnds = primaryEnds;
        // Disks of the primary that lack a record of a saved cut then lack its count too, and stop the whole link.
        Supplier<Step> save = () -> new Step.SaveCut(new SavedCut(changed, taken.timeMs()), afterSaving);
        return changed.isEmpty()
                ? afterSaving.get()
                : PeerContact.raiseCount(at, count -> PeerContact.requireHistory(at, count, save));
    }

    /** A topic is complete when a cut covers all that it may have uploaded, or when the link no longer has it. */
    private Step markComplete(Primary primary, Map<TopicPartition, Long> ends, Supplier<Step> then) {
        Set<String> marked = at.newerState().keys(StateParts.INCOMPLETE_COPIES);
        if (marked.isEmpty()) {
            return then.get();
        }
        Set<String> covered = topics.covered(primary).keySet();
        return at.storeNewer(
                marked.stream()
                        .sorted()
                        .filter(name -> (!covered.contains(name) && !isHeld(name)) || isCovered(name, ends))
                        .<StateChange<?, ?>>map(StateParts.INCOMPLETE_COPIES::remove)
                        .toList(),
                then);
    }

    /** A topic that a rewind could not truncate may have parts of transactions that it has removed from the others. */
    private boolean isHeld(String name) {
        return StandbyMarks.of(at.image(), name).role() == CopyMark.Role.HELD;
    }

    private boolean isCovered(String name, Map<TopicPartition, Long> ends) {
        List<Long> limits = StandbyMarks.cleanupLimits(at.image(), name);
        return ends.containsKey(new TopicPartition(name, 0))
                && IntStream.range(0, limits.size())
                        .allMatch(index -> limits.get(index) <= ends.getOrDefault(new TopicPartition(name, index), 0L));
    }

    /** The leaders need this time after a restart, to know whether they can have missed tombstones. */
    private Step noteTime(long timeMs, Set<TopicPartition> covered, Supplier<Step> then) {
        CopyProgress stored = at.progress();
        if (timeMs - stored.completeMs()
                <= Math.clamp(topics.shortestTombstoneMs() / 10, COMPLETE_INTERVAL_MS_MIN, COMPLETE_INTERVAL_MS_MAX)) {
            return then.get();
        }
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (TopicImage topic : CopyQueries.marked(at.image(), CopyMark::isCopy)) {
            boolean isCovered = covered.contains(new TopicPartition(topic.name(), 0));
            if (isCovered == at.image().state().has(StateParts.COPY_COMPLETE_MS, topic.name())) {
                changes.add(StateParts.COPY_COMPLETE_MS.change(
                        topic.name(), isCovered ? Optional.empty() : Optional.of(stored.completeMs())));
            }
        }
        return at.store(changes, () -> at.submit(List.of(StandbyMarks.store(stored.completeAt(timeMs))), then));
    }
}
