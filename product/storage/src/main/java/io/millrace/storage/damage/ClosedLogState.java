package io.millrace.storage.damage;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.Checkpoint;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicIdPartition;

/** Describes a log that is not open from the names and sizes of its files and the checkpoint, so that a check need not open it. */
final class ClosedLogState {
    private ClosedLogState() {}

    /** Returns a state that is only good for reading the files. Empty if the log needs recovery first. */
    static Optional<LogState> of(LogDirectory directory, TopicIdPartition partition, LogConfig config)
            throws IOException {
        Volume volume = directory.volume();
        Path path = volume.pathOf(partition);
        Checkpoint.Point point = directory.found().point(partition);
        List<Segment> segments = new ArrayList<>();
        for (String name : volume.disk().list(path)) {
            OptionalLong base = SegmentName.offsetOf(name, SegmentName.LOG);
            if (base.isPresent()) {
                int size = (int) Math.min(Integer.MAX_VALUE, volume.disk().size(path.resolve(name)));
                segments.add(new Segment(
                        volume.openFiles(), path, base.getAsLong(), size, true, config.indexIntervalBytes()));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::baseOffset));
        LogPosition end = point.recoveryPoint();
        if (!segments.isEmpty()
                && (segments.getLast().baseOffset() != end.segmentBaseOffset()
                        || segments.getLast().sizeInBytes() != end.position())) {
            return Optional.empty();
        }
        if (point.lostBehind(segments.isEmpty() ? point.start().localOffset() : end.offset())
                                .offset()
                        >= 0
                || (!segments.isEmpty()
                        && segments.getFirst().baseOffset() > point.start().localOffset())
                || !areAsListed(SegmentList.of(segments), SealedSegments.read(volume.disk(), path))) {
            return Optional.empty();
        }
        LogState state = new LogState(partition, path, config, point.start(), end);
        state.segments(SegmentList.of(segments));
        state.epochs(point.epochs());
        return Optional.of(state);
    }

    /** A list that lacks segments proves nothing. Opening the log uses the other evidence, and writes the list again. */
    private static boolean areAsListed(SegmentList segments, SealedSegments listed) {
        return listed.segments().size() >= segments.size() - 1
                && listed.segments().stream().allMatch(entry -> {
                    int index = segments.floor(entry.baseOffset());
                    return index >= 0 && entry.matches(segments.get(index).sizeInBytes(), segments.endOf(index, -1));
                });
    }
}
