package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.standby.CopyDelays;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.system.Amounts;
import io.millrace.system.Wildcards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/** Creates the primary's topics here, makes them copies, and follows their changes. */
final class CopiedTopics {
    /** So many topics take a few seconds at most, and the status can tell a long first copy from a cluster that does not answer. */
    private static final int TOPICS_PER_STEP = 100;

    private final Situation at;

    /** Those of the queues that read the chosen topics, if the link has only some. */
    private Set<String> deadLetterTopics = Set.of();

    private long shortestTombstoneMs = Long.MAX_VALUE;

    /** The ids of the primary's topics at the last update. Empty before the first one. */
    private Optional<Set<String>> knownIds = Optional.empty();

    CopiedTopics(Situation at) {
        this.at = at;
    }

    /** A copy needs them, because only its letter is left of a job that was given up. */
    void chooseDeadLetterTopics(Map<ConfigResource, Map<String, String>> queues) {
        deadLetterTopics = queues.values().stream()
                .flatMap(config -> Stream.ofNullable(config.get(GroupConfigs.DEAD_LETTER_TOPIC)))
                .filter(Wildcards.selector(List.of(), at.link.excluded()))
                .collect(Collectors.toSet());
    }

    private boolean isSelected(String name) {
        return at.selects(name) || deadLetterTopics.contains(name);
    }

    /** Returns the topics of the primary that belong to the link, by name. A copy goes on although the patterns exclude it. */
    SortedMap<String, DescribePrimaryCall.Source> covered(Primary primary) {
        return new TreeMap<>(Maps.filterKeys(
                primary.topics(), name -> isSelected(name) || CopyQueries.isCopyOf(at.image(), name, primary)));
    }

    /** Returns the copies whose settings are those of the primary. */
    List<TopicImage> running(Primary primary) {
        return CopyQueries.marked(at.image(), CopyMark::isCopy).stream()
                .filter(topic -> CopyQueries.isCopyOf(at.image(), topic.name(), primary) && !isStopped(topic.name()))
                .toList();
    }

    private boolean isStopped(String name) {
        return at.found
                .notes
                .orElse(Map.of())
                .getOrDefault(name, TopicNote.NONE)
                .isStopped();
    }

    /** Whether the primary has a topic or a partition that {@link #update} has not seen. */
    boolean lacksPartitions(Primary primary) {
        return covered(primary).entrySet().stream()
                .filter(each -> !isStopped(each.getKey()))
                .anyMatch(each -> !CopyQueries.isCopyOf(at.image(), each.getKey(), primary)
                        || at.image()
                                        .topic(each.getKey())
                                        .orElseThrow()
                                        .partitions()
                                        .size()
                                < each.getValue().partitions());
    }

    /** Returns the lowest delete.retention.ms of a compacted copy, as of the last update. */
    long shortestTombstoneMs() {
        return shortestTombstoneMs;
    }

    /** Reads the settings of the topics that belong to the link, or are held here. */
    Step read(Primary primary, Function<List<TopicDefinition>, Step> then) {
        List<String> names = primary.topics().keySet().stream()
                .filter(name ->
                        isSelected(name) || StandbyMarks.of(at.image(), name).isReadOnly())
                .sorted()
                .toList();
        return new Step.ReadDefaults(
                Step.Side.OTHER,
                defaults -> new Step.ReadTopics(
                        names,
                        topics -> then.apply(topics.stream()
                                .filter(topic -> topic.id()
                                        .toString()
                                        .equals(Objects.requireNonNull(
                                                        primary.topics().get(topic.name()))
                                                .id()))
                                .map(defaults::withSafestInherited)
                                .toList())));
    }

    /** @param primary with its details */
    Step update(Primary primary, List<TopicDefinition> wanted, Supplier<Step> then) {
        return markLate(
                wanted,
                () -> updateCopies(primary, wanted, () -> {
                    knownIds = Optional.of(primary.topics().values().stream()
                            .map(DescribePrimaryCall.Source::id)
                            .collect(Collectors.toSet()));
                    return then.get();
                }));
    }

    /**
     * Marks the topics whose copy begins although other copies may have parts of their transactions: an operator has deleted the copy, or has
     * added the topic to the link. A topic that is new since the last update has no transaction in the saved cut.
     */
    private Step markLate(List<TopicDefinition> wanted, Supplier<Step> then) {
        boolean hasCut = at.found.saved.points().values().stream().anyMatch(point -> point.end() > 0);
        List<TopicPartition> late = wanted.stream()
                .filter(topic -> hasCut && isSelected(topic.name()) && beginsCopy(topic.name()))
                .filter(topic ->
                        knownIds.map(ids -> ids.contains(topic.id().toString())).orElse(true))
                .filter(topic -> !at.newerState().has(StateParts.INCOMPLETE_COPIES, topic.name()))
                .flatMap(topic -> CopyQueries.partitions(topic.name(), topic.partitions()).stream())
                .toList();
        return Transactions.findTopics(Step.Side.OTHER, late, names -> at.markIncomplete(names, then));
    }

    /** Each cut checks the stopped topics that this cluster has. */
    private boolean beginsCopy(String name) {
        return at.image().topic(name).isEmpty()
                || (!StandbyMarks.of(at.image(), name).isReadOnly() && !isStopped(name));
    }

    private Step updateCopies(Primary primary, List<TopicDefinition> wanted, Supplier<Step> then) {
        Map<String, TopicNote> notes = new HashMap<>();
        Set<String> uncompacted = wanted.stream()
                .filter(topic -> !topic.compacted())
                .map(TopicDefinition::name)
                .collect(Collectors.toSet());
        return deleteWhenDue(primary, notes, () -> {
            List<TopicDefinition> absent = wanted.stream()
                    .filter(topic -> isSelected(topic.name())
                            && at.image().topic(topic.name()).isEmpty())
                    .map(PinnedDefaults::pinned)
                    .toList();
            return copy(
                    absent,
                    notes,
                    () -> new TopicAdoption(at, primary, this::isSelected, uncompacted, notes).run(() -> {
                        List<TopicDefinition> copies = wanted.stream()
                                .filter(topic -> CopyQueries.isCopyOf(at.image(), topic.name(), primary))
                                .toList();
                        return at.store(
                                PinnedDefaults.marks(at.image(), copies),
                                () -> readStarts(copies, notes, () -> {
                                    at.found.notes = Optional.of(Map.copyOf(notes));
                                    return then.get();
                                }));
                    }));
        });
    }

    private Step copy(List<TopicDefinition> topics, Map<String, TopicNote> notes, Supplier<Step> then) {
        int count = Math.min(topics.size(), TOPICS_PER_STEP);
        return topics.isEmpty()
                ? then.get()
                : new Step.CopyTopics(topics.subList(0, count), refused -> {
                    refused.forEach((name, reason) -> notes.put(name, TopicNote.stopped(reason)));
                    return copy(topics.subList(count, topics.size()), notes, then);
                });
    }

    private CopyDelays delays(String topic) {
        return at.newerState().get(StateParts.COPY_DELAYS, topic).orElse(CopyDelays.NONE);
    }

    private DelayedLosses losses() {
        return new DelayedLosses(at.link.keepMs(), at.now.expiryMs());
    }

    /** A copy whose name the primary has given to a new topic is kept for the same time. That topic is not copied meanwhile. */
    private Step deleteWhenDue(Primary primary, Map<String, TopicNote> notes, Supplier<Step> then) {
        List<StateChange<?, ?>> changes = new ArrayList<>();
        List<TopicImage> due = new ArrayList<>();
        for (TopicImage topic : CopyQueries.orphans(at.image(), primary)) {
            CopyDelays before = delays(topic.name());
            long sinceMs = before.deletedMs().orElse(at.now.expiryMs());
            long leftMs = losses().leftMs(sinceMs);
            String kept = "This copy is kept for another " + Amounts.duration(leftMs);
            if (leftMs == 0) {
                due.add(topic);
                changes.add(StateParts.COPY_DELAYS.remove(topic.name())); // an undeleted copy gets the whole time again
                continue;
            }
            changes.add(StateParts.COPY_DELAYS.set(
                    topic.name(), new CopyDelays(Optional.of(sinceMs), before.settings(), before.purge())));
            boolean isRewound = CopyQueries.hasNoSource(at.image(), topic);
            String cause = isRewound
                    ? "The primary lacks it, so it stays empty. If it had records, the rewind has put them aside."
                    : "The primary has deleted it.";
            String delayed = isRewound ? "The primary lacks it, so this empty topic was to be deleted." : cause;
            notes.put(
                    topic.name(),
                    primary.topics().containsKey(topic.name())
                            ? TopicNote.stopped(
                                    cause + " The primary has a new topic of this name. " + kept
                                            + (isSelected(topic.name())
                                                    ? ". To copy the new one now, delete it here."
                                                    : ". Delete it here. The new one is not copied, because the patterns leave it out."))
                            : new TopicNote(CopyRow.State.DELETED, cause + ' ' + kept + '.', delayed, 0));
        }
        // The deletion of a copy marks it as incomplete, but the primary no longer has these topics either.
        List<StateChange<?, ?>> complete = due.stream()
                .filter(topic -> !at.newerState().has(StateParts.INCOMPLETE_COPIES, topic.name()))
                .<StateChange<?, ?>>map(topic -> StateParts.INCOMPLETE_COPIES.remove(topic.name()))
                .toList();
        return at.storeNewer(
                changes,
                () -> due.isEmpty() ? then.get() : new Step.DeleteTopics(due, () -> at.storeNewer(complete, then)));
    }

    private Step readStarts(List<TopicDefinition> copies, Map<String, TopicNote> notes, Supplier<Step> then) {
        List<TopicPartition> partitions = CopyQueries.partitions(copies.stream()
                .flatMap(topic -> at.image().topic(topic.name()).stream())
                .toList());
        return at.offsets(Step.Side.OTHER, Step.Bound.START, partitions, theirs -> {
            List<TopicPartition> purged = partitions.stream()
                    .filter(partition -> theirs.getOrDefault(partition, 0L) > 0
                            || PurgedRecords.copyStart(at.image(), partition) > 0)
                    .toList();
            return at.offsets(Step.Side.OWN, Step.Bound.START, purged, own -> {
                var starts = new DelayedLosses.Starts(own, theirs);
                return PurgedRecords.find(at, copies, starts, () -> follow(copies, starts, notes, then));
            });
        });
    }

    /** The start of a delay is stored before the copy gets the settings that go with it. */
    private Step follow(
            List<TopicDefinition> copies,
            DelayedLosses.Starts starts,
            Map<String, TopicNote> notes,
            Supplier<Step> then) {
        List<StateChange<?, ?>> changes = new ArrayList<>(coveredGaps(starts));
        List<TopicDefinition> settings = new ArrayList<>();
        Map<TopicPartition, Long> purges = new HashMap<>();
        shortestTombstoneMs = Long.MAX_VALUE;
        for (TopicDefinition topic : copies.stream()
                .filter(each -> at.image().topic(each.name()).isPresent())
                .toList()) {
            ConfigValues values = at.values(topic.name());
            DelayedLosses.Result result =
                    losses().of(PinnedDefaults.pinned(topic), values, starts, delays(topic.name()));
            changes.add(StateParts.COPY_DELAYS.change(
                    topic.name(), Optional.of(result.delays()).filter(delays -> !delays.equals(CopyDelays.NONE))));
            settings.add(result.topic());
            purges.putAll(result.purges());
            Optional<TopicNote> note = isOnlyTheCopyTiered(topic, values)
                    ? Optional.of(
                            TopicNote.stopped(
                                    "The primary compacts it, which this tiered copy cannot. To copy the topic again, delete it here."))
                    : Optional.of(result.note()).filter(delayed -> !delayed.equals(TopicNote.NONE));
            note.ifPresent(present -> notes.put(topic.name(), present));
            if (at.isCompacted(topic.name())) {
                shortestTombstoneMs =
                        Math.min(shortestTombstoneMs, values.longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG));
            }
        }
        purges.entrySet().removeIf(purge -> purge.getValue() > at.found.ownEnds.getOrDefault(purge.getKey(), -1L));
        settings.removeIf(
                topic -> notes.getOrDefault(topic.name(), TopicNote.NONE).isStopped());
        return at.storeNewer(
                changes,
                () -> copy(settings, notes, () -> purges.isEmpty() ? then.get() : new Step.Purge(purges, then)));
    }

    /** A gap no longer matters when this cluster has deleted those offsets too. */
    private List<StateChange<?, ?>> coveredGaps(DelayedLosses.Starts starts) {
        ClusterState state = at.image().state();
        return state.keys(StateParts.COPY_GAPS).stream()
                .filter(partition -> starts.own().getOrDefault(partition, 0L)
                        > state.get(StateParts.COPY_GAPS, partition)
                                .orElseThrow()
                                .last())
                .<StateChange<?, ?>>map(StateParts.COPY_GAPS::remove)
                .toList();
    }

    /** A copy stays tiered, because its bucket can have records that the primary has on its disks. A tiered topic cannot be compacted. */
    private static boolean isOnlyTheCopyTiered(TopicDefinition topic, ConfigValues own) {
        return PinnedDefaults.pinned(topic)
                        .own()
                        .getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT)
                && !TopicTiering.isTrue(topic.own(), TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG)
                && own.bool(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
    }
}
