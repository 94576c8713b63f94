package io.millrace.standby.machine;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.link.WayBack;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Exchanges the roles without a loss. The primary yields, this cluster copies the rest, and the primary hands over. Until the handover, either
 * cluster can abandon the switch, and this one then never takes a record.
 */
final class PlannedSwitch {
    /** Open transactions get this time to commit the records that they have. */
    private static final long GRACE_MS = 1_000;

    private static final Step.End SOON = Step.End.after(50);

    private final Situation at;
    private final CopiedTopics topics;
    private final Runnable refresh;

    /** The ids of the topics that the primary holds at this machine's request. Empty before that request. */
    private Optional<Set<String>> held = Optional.empty();

    /** The start of the time in which open transactions can commit. Empty before the first cut for which the primary holds its topics. */
    private OptionalLong graceStartMs = OptionalLong.empty();

    /** See {@link #awaitOffsets}. */
    private boolean areOffsetsFinal;

    /** @param refresh lets the next round read everything again */
    PlannedSwitch(Situation at, CopiedTopics topics, Runnable refresh) {
        this.at = at;
        this.topics = topics;
        this.refresh = refresh;
    }

    /** Is called while no switch is in progress. */
    void forget() {
        held = Optional.empty();
    }

    /**
     * Ends a round in which this cluster follows.
     *
     * @param reached the ends of the cut that the round has saved, if any
     */
    Step afterCut(Primary primary, Optional<Map<TopicPartition, Long>> reached) {
        if (at.link.phase() == StandbyLink.Phase.FOLLOWING) {
            return Step.End.after(Step.End.PAUSE_MS);
        }
        boolean hasObstacle = !at.found.stopped.isEmpty() || !at.found.groupsBehind.isEmpty();
        if (!hasYielded(primary)) {
            if (held.isPresent() || hasObstacle || primary.standbyOf().equals(at.ownId())) {
                return abandon();
            }
            return reached.isEmpty()
                    ? SOON
                    : new Step.Probe(
                            WayBack.request(at.image(), at.link),
                            problem -> problem.isEmpty() ? hold(primary) : abandon());
        }
        if (held.filter(ids -> ids.containsAll(topicIds(primary))).isEmpty()) {
            return hold(primary);
        }
        if (hasObstacle) {
            return Step.End.blocked(
                    "The switch waits for these topics or groups, and the primary takes no records: "
                            + Stream.concat(at.found.stopped.stream().sorted(), at.found.groupsBehind.stream())
                                    .collect(Collectors.joining(", "))
                            + ". See 'millrace standby status'. To let the primary go on, run 'millrace standby create --from HOST:PORT' again.");
        }
        return reached.filter(_ -> !topics.lacksPartitions(primary))
                .map(cut -> areOffsetsFinal ? stopIfFinal(cut) : awaitOffsets(primary))
                .orElse(SOON);
    }

    /** Without epochs, a primary that yields is just the standby of this cluster. */
    private boolean hasYielded(Primary primary) {
        return at.hasEpochs(primary)
                ? primary.is(PairRole.Kind.YIELDING)
                : primary.standbyOf().equals(at.ownId());
    }

    private List<String> topicIds(Primary primary) {
        return topics.covered(primary).values().stream()
                .map(DescribePrimaryCall.Source::id)
                .toList();
    }

    private Step hold(Primary primary) {
        List<String> ids = topicIds(primary);
        var request = new CreateStandbyCall.Request(
                at.peerLink(), ids, List.of(), Optional.of(at.role.epoch()).filter(_ -> at.hasEpochs(primary)));
        return new Step.Hold(request, () -> {
            held = Optional.of(Set.copyOf(ids));
            graceStartMs = OptionalLong.empty();
            areOffsetsFinal = false;
            refresh.run();
            return Step.End.AGAIN;
        });
    }

    /**
     * A transaction can have offsets of the link's topics, and no record in them. The first cut has shown that all brokers refuse further ones. When
     * those transactions have ended, the next cut has the offsets that they have committed.
     */
    private Step awaitOffsets(Primary primary) {
        graceStartMs = OptionalLong.of(graceStartMs.orElse(at.now.steadyMs()));
        Set<String> names = topics.covered(primary).keySet();
        return new Step.FindOffsetTransactions(
                Step.Side.OTHER, (group, topic) -> names.contains(topic) && !at.link.isOwnGroup(group), open -> {
                    areOffsetsFinal = open.isEmpty();
                    return areOffsetsFinal ? SOON : fenceAfterGrace(open);
                });
    }

    private Step fenceAfterGrace(Set<Long> producerIds) {
        return at.now.steadyMs() - graceStartMs.orElseThrow() > GRACE_MS
                ? new Step.Fence(Step.Side.OTHER, Optional.of(producerIds), () -> SOON)
                : SOON;
    }

    /** The cut has shown that all leaders refuse records. Only the markers of open transactions can follow it. */
    private Step stopIfFinal(Map<TopicPartition, Long> cut) {
        List<TopicPartition> partitions = cut.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .toList();
        return Transactions.findOpen(Step.Side.OTHER, partitions, open -> {
            if (!open.isEmpty()) {
                return fenceAfterGrace(open);
            }
            return at.offsets(
                    Step.Side.OTHER,
                    Step.Bound.END,
                    partitions,
                    ends -> ends.equals(cut) ? enter(StandbyLink.Phase.STOPPED) : SOON);
        });
    }

    /** Runs a round after the copy has stopped. The next one learns of the new epoch from the primary, as it would after a lost response. */
    Step handOver() {
        return PeerContact.describe(at, false, primary -> {
            if (!hasYielded(primary)) {
                return abandon();
            }
            if (topics.lacksPartitions(primary)) {
                return enter(StandbyLink.Phase.SWITCHING);
            }
            if (!at.hasEpochs(primary)) {
                return Promotion.release(at);
            }
            RoleEpoch next = at.role.epoch().next(at.ownId(), at.now.timeMs());
            return new Step.Announce(
                    new AnnounceRoleCall.Request(at.peerLink(), next, topicIds(primary), true), () -> Step.End.AGAIN);
        });
    }

    private Step abandon() {
        return enter(StandbyLink.Phase.FOLLOWING);
    }

    private Step enter(StandbyLink.Phase phase) {
        return at.become(Optional.of(at.link.in(phase)), List.of(), at.role);
    }
}
