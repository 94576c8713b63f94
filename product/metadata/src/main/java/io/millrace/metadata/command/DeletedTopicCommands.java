package io.millrace.metadata.command;

import static io.millrace.metadata.PartitionChangeBuilder.without;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ExpireDeletedTopics;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.legacy.HiddenKeyConversion;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.metadata.team.TeamRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.HashTreePMap;

/** Deletes topics so that they can be restored, restores them, and bounds how many are kept (decision 0037). */
final class DeletedTopicCommands {
    static final int MAX_TOPICS = 5_000;

    /** A program that creates and deletes one topic again and again must not displace all others. */
    static final int MAX_TOPICS_OF_ONE_NAME = 100;

    static final int MAX_TRANSACTIONS = 10_000;
    static final int MAX_DELETIONS = 100;

    private DeletedTopicCommands() {}

    static Applied keep(ClusterImage image, KeepDeletedTopic command) {
        TopicImage topic = TopicCommands.require(image, command.id());
        List<Kept> sameName = image.deleted().named(topic.name());
        // The clocks of brokers differ, but the order of the deletions of one name must be the real one.
        long timeMs = sameName.isEmpty()
                ? command.timeMs()
                : Math.max(command.timeMs(), sameName.getLast().deletedMs() + 1);
        ClusterState state = image.state().ofTopic(topic.name());
        Kept kept = new Kept(
                DeletedReplicas.withoutLeaders(topic, image.featureLevel()),
                image.configs(resource(topic.name())),
                state,
                image.featureLevel() < FeatureLevel.TYPED_STATE
                        ? HiddenKeyConversion.keptBytes(state)
                        : DeletedTopics.heapBytesOf(state),
                timeMs);
        DeletedTopics deleted = image.deleted()
                .with(topic.id(), deletions(image, topic, timeMs))
                .with(kept);
        if (sameName.size() >= MAX_TOPICS_OF_ONE_NAME) {
            deleted = deleted.without(sameName.getFirst().id());
        }
        deleted = withinLimits(image, deleted, topic.id(), command.maxHeapBytes());
        return StandbyCommands.withoutTopic(image, topic)
                .deleted(DeletedReplicas.isRestorable(kept) ? deleted : deleted.without(topic.id()))
                .done();
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /** Adds a deletion. It replaces earlier ones that say nothing else. */
    private static List<Deletion> deletions(ClusterImage image, TopicImage topic, long timeMs) {
        List<Deletion> deletions = new ArrayList<>(image.deleted().deletionsOf(topic.id()));
        deletions.removeIf(earlier ->
                earlier.topicId().equals(topic.id()) && earlier.transactions().isEmpty());
        deletions.add(new Deletion(
                topic.id(), topic.name(), timeMs, DeletedReplicas.lastLeaderEpoch(topic), HashTreePMap.empty()));
        return deletions;
    }

    /** Discards the oldest topics, but never the one that was just deleted. */
    private static DeletedTopics withinLimits(ClusterImage image, DeletedTopics all, Uuid newest, long maxHeapBytes) {
        DeletedTopics deleted = all;
        while (deleted.kept().size() > MAX_TOPICS
                || (deleted.heapBytes() > maxHeapBytes && deleted.kept().size() > 1)) {
            deleted = deleted.without(nextToDiscard(image, deleted, newest));
        }
        return deleted;
    }

    /** Takes from the prefix with the most deleted topics, so that one team cannot displace those of others. Topics without limits count as one team. */
    private static Uuid nextToDiscard(ClusterImage image, DeletedTopics deleted, Uuid newest) {
        Stream<Kept> others =
                deleted.oldestFirst().stream().filter(kept -> !kept.id().equals(newest));
        if (image.access().quotas().keySet().stream().noneMatch(TeamLimits::isPrefix)) {
            return others.findFirst().orElseThrow().id();
        }
        Map<String, List<Kept>> byTeam = others.collect(Collectors.groupingBy(
                kept -> TeamLimits.forTopic(image, kept.name()).stream()
                        .map(TeamLimits::prefix)
                        .findFirst()
                        .orElse(""),
                TreeMap::new,
                Collectors.toList()));
        return Collections.max(byTeam.values(), Comparator.comparingInt(List::size))
                .getFirst()
                .id();
    }

    static Applied restore(ClusterImage image, RestoreTopic command) {
        Kept kept = require(image, command.id());
        String name = command.name();
        TopicCommands.requireFreeName(image, name);
        Uuid id = name.equals(kept.name()) ? kept.id() : command.idIfRenamed();
        if (!name.equals(kept.name())) {
            TopicCommands.requireUnusedId(image, id);
        }
        TeamRules.requirePartitions(image, name, kept.topic().partitions().size());
        List<Deletion> deletions = image.deleted().deletionsOf(kept.id());
        if (deletions.size() > MAX_DELETIONS) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    "Topic '" + kept.name() + "' has been restored " + MAX_DELETIONS + " times, which is the limit");
        }
        ImageBuilder next = ImageBuilder.of(image)
                .configs(resource(name), kept.configs())
                .stateOfTopic(name, kept.state())
                .deleted(image.deleted().without(kept.id()).with(id, deletions));
        TopicImage topic = new TopicImage(name, id, DeletedReplicas.restored(next.image(), kept, name));
        next.topic(topic);
        StandbyCommands.restored(next, name, !name.equals(kept.name()));
        if (!LegacyRule.DELETION_DROPS_MOVES.appliesTo(image)) {
            next.moves(all -> withRemainingMoves(all, topic));
        }
        return next.done();
    }

    /**
     * A reassignment that the deletion could not cancel goes on as a repair. So the controller cancels or finishes it, and replaces
     * a broker of it that is lost.
     */
    private static MoveImage withRemainingMoves(MoveImage moves, TopicImage topic) {
        MoveImage all = moves;
        for (int index = 0; index < topic.partitions().size(); index++) {
            PartitionImage partition = topic.partitions().get(index);
            if (partition.isReassigning()) {
                List<Integer> original =
                        without(partition.replicas(), partition.reassignment().adding());
                all = all.withMove(topic.id(), index, new AutomaticMove(MoveKind.REPAIR, original));
            }
        }
        return all;
    }

    static Kept require(ClusterImage image, Uuid id) {
        return image.deleted()
                .topic(id)
                .orElseThrow(() -> new RefusedCommandException(
                        Errors.UNKNOWN_TOPIC_ID,
                        "No deleted topic has the id " + id + ": it has been restored, or its files have been freed"));
    }

    static Applied expire(ClusterImage image, ExpireDeletedTopics command) {
        DeletedTopics deleted = image.deleted();
        for (Kept kept : image.deleted().oldestFirst()) {
            if (kept.deletedMs() > command.deletedUntilMs()) {
                break;
            }
            deleted = deleted.without(kept.id());
        }
        return ImageBuilder.of(image).deleted(deleted).doneIfChanged(new CommandResult.Done());
    }

    /** Only the first outcome of a producer counts: its later transactions have begun after the deletion. */
    static Applied recordOutcome(ClusterImage image, RecordTransactionOutcome command) {
        Uuid id = image.deleted().currentId(command.topicId());
        List<Deletion> deletions = new ArrayList<>(image.deleted().deletionsOf(id));
        deletions.replaceAll(deletion -> deletion.topicId().equals(command.topicId())
                        && deletion.timeMs() == command.deletedMs()
                        && !deletion.transactions()
                                .containsKey(command.outcome().producerId())
                ? deletion.with(command.outcome())
                : deletion);
        if (deletions.equals(image.deleted().deletionsOf(id))) {
            return new Applied(image, new CommandResult.Done());
        }
        ImageBuilder next = ImageBuilder.of(image);
        if (deletions.stream().anyMatch(deletion -> deletion.transactions().size() > MAX_TRANSACTIONS)) {
            // Without the outcome, aborted records could become visible. So the topic cannot be restored any more.
            return next.deleted(
                            image.deleted().topic(id).isEmpty()
                                    ? image.deleted()
                                    : image.deleted().without(id))
                    .doneIfChanged(new CommandResult.Done());
        }
        image.topic(id).ifPresent(next::topic); // the leaders of a restored topic write the markers
        return next.deleted(image.deleted().with(id, deletions)).done();
    }
}
