package io.millrace.metadata;

import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateScope.Single;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the state of a standby from an image. Code that only has to refuse changes asks {@link ReadOnly}. */
public final class StandbyMarks {
    private StandbyMarks() {}

    public static Optional<StandbyLink> link(ClusterImage image) {
        return image.state().get(StateParts.STANDBY_LINK);
    }

    /** Whether a standby copies this cluster, or has done so. */
    public static boolean hasHadStandby(ClusterImage image) {
        return !image.state().keys(StateParts.COPY_COUNTS).isEmpty();
    }

    /** Whether the feature level lets this cluster store its role. Below it, the epoch is always the first. */
    public static boolean storesRoles(ClusterImage image) {
        return image.featureLevel() >= FeatureLevel.TYPED_STATE;
    }

    /** Returns the role towards another cluster. Without a stored one, it follows from the link. */
    public static PairRole role(ClusterImage image, String peerId) {
        return image.state()
                .get(StateParts.PAIR_ROLES, peerId)
                .orElseGet(() -> link(image)
                                .filter(link -> link.primaryId().equals(peerId))
                                .isPresent()
                        ? new PairRole(RoleEpoch.first(peerId), PairRole.Kind.STANDBY)
                        : new PairRole(RoleEpoch.first(image.clusterId().toString()), PairRole.Kind.PRIMARY));
    }

    /** Returns the link, or else the link that this cluster had before its last promotion, while it watches that former primary. */
    public static Optional<StandbyLink> linkOrFormer(ClusterImage image) {
        return link(image)
                .or(() -> image.state().keys(StateParts.PAIR_ROLES).stream()
                        .filter(peerId -> role(image, peerId).peerLink().isPresent())
                        .max(Comparator.comparingLong((String peerId) ->
                                        role(image, peerId).epoch().sinceMs())
                                .thenComparing(peerId -> peerId))
                        .flatMap(peerId ->
                                role(image, peerId).peerLink().map(theirs -> theirs.reversed(peerId, theirs.own()))));
    }

    /** An undeleted topic can have the mark of a link that has ended. It is writable. */
    public static CopyMark of(ClusterImage image, String topic) {
        return image.state()
                .get(StateParts.COPY_MARKS, topic)
                .map(mark -> image.state().has(StateParts.STANDBY_LINK) ? mark : mark.as(CopyMark.Role.WRITABLE))
                .orElse(CopyMark.NONE);
    }

    /** Returns the command with a mark that makes its topic read-only from the start, as a standby needs for a new copy. */
    public static MetadataCommand.CreateTopic held(MetadataCommand.CreateTopic topic) {
        return new MetadataCommand.CreateTopic(
                topic.name(),
                topic.id(),
                topic.assignment(),
                topic.configs(),
                topic.state().with(StateParts.COPY_MARKS.set(topic.name(), CopyMark.NONE.as(CopyMark.Role.HELD))));
    }

    /** Whether a topic other than the internal ones is no copy. */
    public static boolean hasOwnTopics(ClusterImage image) {
        return image.topics().values().stream()
                .anyMatch(topic -> !InternalTopics.contains(topic)
                        && !of(image, topic.name()).isCopy());
    }

    /** See {@link CopyLimits}. */
    public static List<Long> cleanupLimits(ClusterImage image, String topic) {
        return image.state()
                .get(StateParts.COPY_LIMITS, topic)
                .map(CopyLimits::offsets)
                .orElse(List.of());
    }

    /** The progress starts anew if the stored one is that of another primary. */
    public static CopyProgress progress(ClusterImage image, String primaryId) {
        return image.state()
                .get(StateParts.COPY_PROGRESS)
                .filter(stored -> stored.primaryId().equals(primaryId))
                .orElse(new CopyProgress(primaryId, 0, 0, List.of(), 0));
    }

    public static MetadataCommand store(CopyProgress progress) {
        return new MetadataCommand.ChangeState(StateParts.COPY_PROGRESS.set(Single.KEY, progress));
    }
}
