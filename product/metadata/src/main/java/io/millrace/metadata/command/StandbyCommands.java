package io.millrace.metadata.command;

import com.google.common.collect.Sets;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.StateScope.Single;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Applies the changes of a standby's link, role and topics. */
final class StandbyCommands {
    /** These hold only until the topic's mark changes, because a mark can truncate the topic. */
    private static final Set<StatePart<?, ?>> OF_MARK =
            Set.of(StateParts.COPY_ROWS, StateParts.COPY_COMPLETE_MS, StateParts.COPY_STOPS, StateParts.COPY_LIMITS);

    private StandbyCommands() {}

    static Applied change(ClusterImage image, MetadataCommand.ChangeStandby command) {
        if (!StandbyMarks.link(image).equals(command.expected())
                || !command.role().stream()
                        .allMatch(change ->
                                StandbyMarks.role(image, change.peerId()).equals(change.expected()))) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION, "The standby has changed meanwhile. See 'millrace standby status'");
        }
        ImageBuilder next = ImageBuilder.of(image);
        if (!command.link().equals(command.expected())) {
            next.state(StateParts.STANDBY_LINK.change(Single.KEY, command.link()));
        }
        command.role()
                .filter(change -> !image.state()
                        .get(StateParts.PAIR_ROLES, change.peerId())
                        .equals(Optional.of(change.role())))
                .ifPresent(change -> next.state(StateParts.PAIR_ROLES.set(change.peerId(), change.role())));
        for (MetadataCommand.MarkChange change : command.topics()) {
            image.topic(change.topicId()).ifPresent(topic -> mark(image, next, topic, change));
        }
        return next.done();
    }

    /** Removes a topic. The name of a copy stays marked until a cut covers its new copy, so that no promotion silently lacks a topic that the primary has. */
    static ImageBuilder withoutTopic(ClusterImage image, TopicImage topic) {
        ImageBuilder next = ImageBuilder.of(image).withoutTopic(topic);
        boolean isDeletedOnPrimary = image.state()
                .get(StateParts.COPY_ROWS, topic.name())
                .filter(row -> row.state() == CopyRow.State.DELETED)
                .isPresent();
        return StandbyMarks.storesRoles(image)
                        && StandbyMarks.of(image, topic.name()).isReadOnly()
                        && !isDeletedOnPrimary
                ? next.state(StateParts.INCOMPLETE_COPIES.set(topic.name(), true))
                : next;
    }

    /**
     * Makes an undeleted copy this cluster's own topic, unless a link still copies its name. A standby would otherwise delete it again, because
     * the primary lacks it. Release 1.2 keeps the mark.
     */
    static void restored(ImageBuilder next, String topic, boolean isRenamed) {
        ClusterImage image = next.image();
        Optional<CopyMark> mark =
                image.state().get(StateParts.COPY_MARKS, topic).filter(CopyMark::isReadOnly);
        if (mark.isPresent()
                && StandbyMarks.storesRoles(image)
                && (isRenamed || StandbyMarks.link(image).isEmpty())) {
            remove(image, next, topic, Sets.union(OF_MARK, Set.of(StateParts.COPY_DELAYS, StateParts.COPY_GAPS)));
            next.state(StateParts.COPY_MARKS.set(
                    topic,
                    new CopyMark(CopyMark.Role.WRITABLE, "", 0, mark.get().rewind())));
        }
    }

    private static void remove(ClusterImage image, ImageBuilder next, String topic, Set<StatePart<?, ?>> parts) {
        image.state().ofTopic(topic).entries().stream()
                .filter(entry -> parts.contains(entry.part()))
                .forEach(entry -> next.state(entry.removal()));
    }

    private static void mark(
            ClusterImage image, ImageBuilder next, TopicImage topic, MetadataCommand.MarkChange change) {
        CopyMark before = StandbyMarks.of(image, topic.name());
        if (!before.equals(change.expected())) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION, "The topic " + topic.name() + " has changed meanwhile");
        }
        CopyMark.Rewind rewind = change.mark().rewind();
        boolean rewinds = !rewind.equals(before.rewind());
        next.state(StateParts.COPY_MARKS.set(topic.name(), change.mark()));
        remove(image, next, topic.name(), OF_MARK);
        for (int index = 0; index < topic.partitions().size(); index++) {
            PartitionImage partition = topic.partitions().get(index);
            if (rewinds) {
                requirePossible(image, topic, index, rewind);
            }
            next.partition(
                    topic.name(),
                    index,
                    new PartitionImage(
                            partition.replicas(),
                            partition.inSync(),
                            partition.leader(),
                            Math.max(partition.leaderEpoch() + 1, rewind.leaderEpoch()),
                            partition.partitionEpoch() + 1,
                            partition.recovery(),
                            partition.reassignment(),
                            partition.directories()));
        }
    }

    private static void requirePossible(ClusterImage image, TopicImage topic, int index, CopyMark.Rewind rewind) {
        OptionalLong end = rewind.endOf(index, topic.partitions().get(index).leaderEpoch());
        if (end.isEmpty()) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION, "The partitions of " + topic.name() + " have changed meanwhile");
        }
        if (image.remote()
                .log(topic.id(), index)
                .filter(log -> log.endOffset() > end.getAsLong())
                .isPresent()) {
            throw new RefusedCommandException(
                    Errors.POLICY_VIOLATION,
                    topic.name() + '-' + index + " cannot be truncated to offset " + end.getAsLong()
                            + ", because later records are in the bucket");
        }
    }
}
