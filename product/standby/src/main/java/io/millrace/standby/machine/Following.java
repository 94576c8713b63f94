package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Follows the primary from cut to cut, and carries out a planned switch when an operator has asked for one. */
final class Following {
    private static final long METADATA_INTERVAL_MS = 5_000;

    /** Offsets expire unless they are committed again. The shortest retention is a minute. */
    private static final long RENEWAL_MS = 30_000;

    private static final String UNKNOWN_HISTORY =
            "The primary has started from older disks, so the standby may have the only copy of some records.";

    private final Situation at;
    private final CopiedTopics topics;
    private final PolicyFollowing policies;
    private final CleanupLimits cleanupLimits;
    private final Cuts cuts;
    private final PlannedSwitch planned;
    private long metadataDueMs = Long.MIN_VALUE;
    private long renewalDueMs = Long.MIN_VALUE;

    Following(Situation at) {
        this.at = at;
        this.topics = new CopiedTopics(at);
        this.policies = new PolicyFollowing(at);
        this.cleanupLimits = new CleanupLimits(at);
        this.cuts = new Cuts(at, topics);
        this.planned = new PlannedSwitch(at, topics, this::refresh);
    }

    /** Lets the next round read everything again, and take a new cut. */
    private void refresh() {
        metadataDueMs = Long.MIN_VALUE;
        cuts.discard();
    }

    /** This cluster is measured first, so that the status is right whatever the primary does. */
    Step round() {
        if (at.link.phase() == StandbyLink.Phase.STOPPED) {
            return planned.handOver();
        }
        if (at.link.phase() == StandbyLink.Phase.FOLLOWING) {
            planned.forget();
        }
        if (at.progress().isNew()) {
            refresh();
        }
        boolean withMetadata = at.now.steadyMs() >= metadataDueMs;
        return cuts.measureOwn(() ->
                renewIfDue(() -> PeerContact.describe(at, withMetadata, primary -> checkRole(primary, withMetadata))));
    }

    private Step renewIfDue(Supplier<Step> then) {
        if (at.now.steadyMs() < renewalDueMs) {
            return then.get();
        }
        renewalDueMs = at.now.steadyMs() + RENEWAL_MS;
        SavedCut saved = at.found.saved;
        return saved.points().isEmpty() ? then.get() : new Step.SaveCut(saved, () -> GroupFollowing.renew(at, then));
    }

    private Step checkRole(Primary primary, boolean withMetadata) {
        if (at.link.phase() == StandbyLink.Phase.FOLLOWING) {
            if (at.hasEpochs(primary) && (primary.is(PairRole.Kind.YIELDING) || primary.is(PairRole.Kind.DETACHED))) {
                // No switch is in progress here, so a new epoch lets the primary go on.
                RoleEpoch next = at.role.epoch().next(primary.clusterId(), at.now.timeMs());
                return at.become(Optional.of(at.link), List.of(), new PairRole(next, PairRole.Kind.STANDBY));
            }
            if (primary.standbyOf().equals(at.ownId())) {
                return Step.End.blocked(
                        "The primary is still the standby of this cluster. Unless it is being promoted, run 'millrace standby promote --force' on the cluster that has the latest records.");
            }
        }
        Supplier<Step> follow =
                () -> PeerContact.requireHistory(at, primary.count(), () -> follow(primary, withMetadata));
        return measurePrimary(
                primary,
                () -> primary.count() < at.progress().count()
                        ? holdPromoted(primary, () -> stopCopies(() -> cuts.startGroups(primary, follow)))
                        : follow.get());
    }

    /**
     * Stops all copies for good. A leader finds lost records only by the last batch of its copy, which the primary may have compacted, purged or
     * written again.
     */
    private Step stopCopies(Supplier<Step> then) {
        return at.store(
                CopyQueries.partitions(CopyQueries.marked(at.image(), CopyMark::isCopy)).stream()
                        .filter(partition -> !at.image().state().has(StateParts.COPY_STOPS, partition))
                        .<StateChange<?, ?>>map(partition -> StateParts.COPY_STOPS.set(partition, UNKNOWN_HISTORY))
                        .toList(),
                then);
    }

    /** Older disks of this cluster can have a writable topic that the primary has since copied, and was promoted from. */
    private Step holdPromoted(Primary primary, Supplier<Step> then) {
        List<String> ids = primary.topics().values().stream()
                .map(DescribePrimaryCall.Source::promotedFrom)
                .filter(id -> !id.isEmpty())
                .toList();
        List<MetadataCommand> commands =
                PairRules.holdTopics(at.image(), at.link, ids).stream().toList();
        return commands.isEmpty() ? then.get() : at.submit(commands, () -> Step.End.AGAIN);
    }

    /** A partition that is not available keeps its last end, and one that the primary lacks has no records there. */
    private Step measurePrimary(Primary primary, Supplier<Step> then) {
        Map<TopicPartition, Long> known = new HashMap<>();
        List<TopicPartition> asked = new ArrayList<>();
        for (TopicImage topic : CopyQueries.marked(at.image(), CopyMark::isCopy)) {
            int count = CopyQueries.isCopyOf(at.image(), topic.name(), primary)
                    ? Objects.requireNonNull(primary.topics().get(topic.name())).partitions()
                    : 0;
            asked.addAll(CopyQueries.partitions(topic.name(), count));
            CopyQueries.partitions(topic).stream().skip(count).forEach(partition -> known.put(partition, 0L));
        }
        Map<String, DescribePrimaryCall.Source> uncopied =
                Maps.filterKeys(topics.covered(primary), name -> !CopyQueries.isCopyOf(at.image(), name, primary));
        List<TopicPartition> all = new ArrayList<>(asked);
        uncopied.forEach((name, source) -> all.addAll(CopyQueries.partitions(name, source.partitions())));
        return at.offsets(Step.Side.OTHER, Step.Bound.END, all, ends -> {
            asked.forEach(
                    partition -> Optional.ofNullable(ends.getOrDefault(partition, at.found.primaryEnds.get(partition)))
                            .ifPresent(end -> known.put(partition, end)));
            at.found.primaryEnds = known;
            at.found.uncopied = uncopied.entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, each -> UncopiedTopic.of(each.getKey(), each.getValue(), ends)));
            return then.get();
        });
    }

    private Step follow(Primary primary, boolean withMetadata) {
        if (!withMetadata && topics.lacksPartitions(primary)) {
            metadataDueMs = Long.MIN_VALUE;
            return Step.End.AGAIN;
        }
        Supplier<Step> cut = () -> findStops(() ->
                cuts.startGroups(primary, () -> cuts.advance(primary, reached -> planned.afterCut(primary, reached))));
        if (!withMetadata) {
            return cut.get();
        }
        // The copy of the metadata can replace a topic by another of its name.
        Supplier<Step> metadata = () -> copyMetadata(primary, () -> cuts.measureOwn(cut));
        // No copy begins without its schemas. If those fail, the running copies still need their new groups.
        return cuts.startGroups(primary, () -> SchemaFollowing.copy(at, metadata));
    }

    /** Policies are read first and copied last, so that a topic keeps its retention before a shorter default arrives. */
    private Step copyMetadata(Primary primary, Supplier<Step> then) {
        return policies.read(
                primary,
                topics::chooseDeadLetterTopics,
                () -> topics.read(
                        primary,
                        wanted -> policies.count(
                                primary,
                                () -> topics.update(
                                        primary,
                                        wanted,
                                        () -> policies.copy(primary, () -> {
                                            metadataDueMs = at.now.steadyMs() + METADATA_INTERVAL_MS;
                                            return at.link.phase() == StandbyLink.Phase.FOLLOWING
                                                    ? cleanupLimits.raise(topics.running(primary), then)
                                                    : then.get();
                                        })))));
    }

    /** Adds the topics that leaders have stopped to those that this machine has. */
    private Step findStops(Supplier<Step> then) {
        return new Step.ReadStatus(Step.Side.OWN, status -> {
            Map<String, TopicNote> notes = new HashMap<>(at.found.notes.orElseThrow());
            notes.putAll(StoredRows.lastingStops(at.image()));
            status.stoppedTopics().forEach(topic -> notes.put(topic.name(), TopicNote.stopped(topic.problem())));
            at.found.stopped =
                    Set.copyOf(Maps.filterValues(notes, TopicNote::isStopped).keySet());
            return at.store(StoredRows.changes(at.image(), notes), then);
        });
    }
}
