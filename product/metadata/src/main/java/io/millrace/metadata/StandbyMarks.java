package io.millrace.metadata;

import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateScope.Single;
import java.util.List;
import java.util.Optional;

/** Reads the state of a standby from an image. Code that only has to refuse changes asks {@link ReadOnly}. */
public final class StandbyMarks {
    private StandbyMarks() {}

    public static Optional<StandbyLink> link(ClusterImage image) {
        return image.state().get(StateParts.STANDBY_LINK);
    }

    /** An undeleted topic can have the mark of a link that has ended. It is writable. */
    public static CopyMark of(ClusterImage image, String topic) {
        return image.state()
                .get(StateParts.COPY_MARKS, topic)
                .map(mark -> image.state().has(StateParts.STANDBY_LINK) ? mark : mark.as(CopyMark.Role.WRITABLE))
                .orElse(CopyMark.NONE);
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
