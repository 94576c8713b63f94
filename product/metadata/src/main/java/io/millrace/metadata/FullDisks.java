package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ChangeState;
import java.util.Set;

/**
 * Marks the brokers that have a full log directory. Such a broker leads a partition only if no other
 * replica can. Each broker sets and removes its own mark.
 */
public final class FullDisks {
    private FullDisks() {}

    public static boolean isMarked(ClusterImage image, int brokerId) {
        return image.state().has(StateParts.FULL_DISKS, brokerId);
    }

    /** The ids of the marked brokers. */
    public static Set<Integer> brokers(ClusterImage image) {
        return image.state().keys(StateParts.FULL_DISKS);
    }

    /** The command that sets or removes a mark, and elects leaders accordingly. */
    public static ChangeState mark(int brokerId, boolean isFull) {
        return new ChangeState(
                isFull ? StateParts.FULL_DISKS.set(brokerId, true) : StateParts.FULL_DISKS.remove(brokerId));
    }
}
