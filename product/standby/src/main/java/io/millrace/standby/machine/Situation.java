package io.millrace.standby.machine;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.client.Pieces;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/** The link and the role for which a round runs, with the present metadata and the findings. */
final class Situation {
    final EffectiveConfig config;
    final Findings found;

    /** On a promoted cluster, the link that it had. */
    StandbyLink link;

    PairRole role;
    Moment now;

    private final Predicate<String> selection;

    Situation(EffectiveConfig config, StandbyLink link, Moment now) {
        this.config = config;
        this.link = link;
        this.now = now;
        this.role = StandbyMarks.role(now.image(), link.primaryId());
        this.selection = link.selection();
        this.found = new Findings(now.steadyMs());
    }

    ClusterImage image() {
        return now.image();
    }

    String ownId() {
        return image().clusterId().toString();
    }

    /** Whether the patterns of the link choose a topic. */
    boolean selects(String topic) {
        return selection.test(topic);
    }

    CopyProgress progress() {
        return StandbyMarks.progress(image(), link.primaryId());
    }

    ConfigValues values(String topic) {
        return config.topicValues(image(), topic);
    }

    /** A copy without a policy gets one when its delay ends. */
    boolean mayBeCompacted(String topic) {
        return !values(topic)
                .list(TopicConfig.CLEANUP_POLICY_CONFIG)
                .equals(List.of(TopicConfig.CLEANUP_POLICY_DELETE));
    }

    boolean isCompacted(String topic) {
        return values(topic).list(TopicConfig.CLEANUP_POLICY_CONFIG).contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    /** Returns the link with which the other cluster would follow this one. */
    StandbyLink peerLink() {
        return PairRules.peerLink(image(), link);
    }

    /** Whether both clusters store their roles. */
    boolean hasEpochs(DescribePrimaryCall.Primary peer) {
        return StandbyMarks.storesRoles(image()) && peer.standing().isPresent();
    }

    Step offsets(
            Step.Side side,
            Step.Bound bound,
            List<TopicPartition> partitions,
            Function<Map<TopicPartition, Long>, Step> then) {
        return partitions.isEmpty() ? then.apply(Map.of()) : new Step.ReadOffsets(side, bound, partitions, then);
    }

    /**
     * Continues when the leaders of these topics have applied their marks, and have truncated their logs. A leader on another broker can answer
     * from the state before. Only a cut shows that none does, because it checks their leader epochs.
     */
    Step afterMarks(List<TopicImage> topics, Supplier<Step> then) {
        return topics.isEmpty()
                ? then.get()
                : new Step.TakeCut(
                        Step.Side.OWN,
                        topics.stream().map(topic -> topic.id().toString()).toList(),
                        _ -> then.get());
    }

    /** Reads offsets of this cluster's partitions, and ends the round unless all are available. */
    Step ownOffsets(Step.Bound bound, List<TopicPartition> partitions, Function<Map<TopicPartition, Long>, Step> then) {
        return offsets(
                Step.Side.OWN,
                bound,
                partitions,
                ends -> partitions.stream()
                        .filter(partition -> !ends.containsKey(partition))
                        .findFirst()
                        .<Step>map(offline -> Step.End.blocked("The partition " + offline
                                + " of this cluster is not available. See 'millrace doctor'."))
                        .orElseGet(() -> then.apply(ends)));
    }

    Step submit(List<? extends MetadataCommand> commands, Supplier<Step> then) {
        return commands.isEmpty() ? then.get() : new Step.Submit(List.copyOf(commands), then);
    }

    /** Changes parts of the state that every feature level has. */
    Step store(List<StateChange<?, ?>> changes, Supplier<Step> then) {
        return submit(
                Pieces.of(changes).stream()
                        .map(MetadataCommand.ChangeState::new)
                        .toList(),
                then);
    }

    /** The state with the parts of feature level 12. */
    ClusterState newerState() {
        return found.state(image());
    }

    /** Changes parts of feature level 12, unless they have these values. */
    Step storeNewer(List<StateChange<?, ?>> changes, Supplier<Step> then) {
        List<StateChange<?, ?>> needed = changes.stream().filter(this::isNeeded).toList();
        if (StandbyMarks.storesRoles(image())) {
            return store(needed, then);
        }
        found.unstored = found.unstored.with(needed);
        return then.get();
    }

    private <K, V> boolean isNeeded(StateChange<K, V> change) {
        return !newerState().get(change.part(), change.key()).equals(change.value());
    }

    Step markIncomplete(Set<String> topics, Supplier<Step> then) {
        return storeNewer(
                topics.stream()
                        .<StateChange<?, ?>>map(name -> StateParts.INCOMPLETE_COPIES.set(name, true))
                        .toList(),
                then);
    }

    Step mark(List<MetadataCommand.MarkChange> marks, Supplier<Step> then) {
        return marks.isEmpty()
                ? then.get()
                : submit(List.of(PairRules.change(image(), link.primaryId(), Optional.of(link), marks, role)), then);
    }

    /** Ends the round with another link or role. */
    Step become(Optional<StandbyLink> nextLink, List<MetadataCommand.MarkChange> marks, PairRole nextRole) {
        return submit(
                List.of(PairRules.change(image(), link.primaryId(), nextLink, marks, nextRole)), () -> Step.End.AGAIN);
    }
}
