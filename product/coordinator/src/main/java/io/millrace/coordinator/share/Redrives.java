package io.millrace.coordinator.share;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The dead letters that a share-partition has taken back. It is stored together with their records' state, so no letter counts twice.
 *
 * @param epoch grows with each redrive. A write with a higher epoch replaces the stored state, and one with a lower epoch is rejected
 * @param positions the most recently changed one is last
 */
public record Redrives(long epoch, List<Position> positions) {
    public static final Redrives NONE = new Redrives(0, List.of());

    /** A share-partition gets a further position only when its dead-letter topic is replaced or gets more partitions. */
    private static final int POSITIONS_MAX = 32;

    /** The letters before this offset of a partition of a dead-letter topic have been taken back. */
    public record Position(Uuid topicId, int partition, long offset) {
        private boolean isIn(Uuid otherTopicId, int otherPartition) {
            return topicId.equals(otherTopicId) && partition == otherPartition;
        }
    }

    public Redrives {
        positions = List.copyOf(positions);
    }

    public long offsetIn(Uuid topicId, int partition) {
        return positions.stream()
                .filter(position -> position.isIn(topicId, partition))
                .mapToLong(Position::offset)
                .findAny()
                .orElse(0);
    }

    /** Passes the epoch of a failed write. If that arrived late, it would replace the state and undo acknowledgements. */
    public Redrives fencing(long failedEpoch) {
        return failedEpoch > epoch ? new Redrives(failedEpoch + 1, positions) : this;
    }

    public Redrives advancedTo(Position next) {
        List<Position> all = new ArrayList<>(positions);
        all.removeIf(position -> position.isIn(next.topicId(), next.partition()));
        all.add(next);
        return new Redrives(epoch + 1, all.subList(Math.max(0, all.size() - POSITIONS_MAX), all.size()));
    }
}
