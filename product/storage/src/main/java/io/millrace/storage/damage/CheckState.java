package io.millrace.storage.damage;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the checks that survives a restart. If it is lost, the background check starts from its beginning. Stored in the file
 * {@code verify-checkpoint} of the first log directory, a {@link CheckedFile} with these contents:
 *
 * <pre>
 *  0  8  start of the latest pass in ms since the epoch, -1 without one
 *  8  8  end of the last complete pass, -1 without one
 * 16  1  1 if a pass is in progress. The first place is then its position
 * 17  4  number of places, then for each:
 *  0  16 topic id
 * 16  4  partition
 * 20  8  offset
 * 28  2  length of the topic's name in UTF-8
 * 30     topic's name
 * </pre>
 *
 * @param position the place that the pass in progress has reached
 * @param damaged the first offsets of damaged ranges
 */
record CheckState(long startedMs, long finishedMs, @Nullable LogPlace position, List<LogPlace> damaged) {
    static final CheckState NONE = new CheckState(-1, -1, null, List.of());

    private static final Logger LOG = LoggerFactory.getLogger(CheckState.class);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c5643, (short) 1);
    private static final String NAME = "verify-checkpoint";
    private static final int FIXED = 21;
    private static final int PLACE = 30;

    static CheckState read(Volume volume) {
        try {
            return FORMAT.read(volume.disk(), volume.path().resolve(NAME))
                    .map(CheckState::of)
                    .orElse(NONE);
        } catch (IOException e) {
            LOG.warn("Cannot read {} in {}. All logs are checked again: {}", NAME, volume.path(), e.getMessage());
            return NONE;
        }
    }

    private static CheckState of(ByteBuffer contents) {
        long startedMs = contents.getLong();
        long finishedMs = contents.getLong();
        boolean inProgress = contents.get() == 1;
        List<LogPlace> places = new ArrayList<>();
        for (int count = contents.getInt(); count > 0; count--) {
            Uuid topicId = new Uuid(contents.getLong(), contents.getLong());
            int partition = contents.getInt();
            long offset = contents.getLong();
            byte[] name = new byte[contents.getShort()];
            contents.get(name);
            places.add(new LogPlace(
                    new TopicIdPartition(topicId, partition, new String(name, StandardCharsets.UTF_8)), offset));
        }
        LogPlace position = inProgress ? places.removeFirst() : null;
        return new CheckState(startedMs, finishedMs, position, List.copyOf(places));
    }

    void write(Volume volume) throws IOException {
        List<LogPlace> places =
                Stream.concat(Stream.ofNullable(position), damaged.stream()).toList();
        int size = FIXED
                + places.stream().mapToInt(place -> PLACE + name(place).length).sum();
        ByteBuffer contents = ByteBuffer.allocate(size)
                .putLong(startedMs)
                .putLong(finishedMs)
                .put((byte) (position == null ? 0 : 1))
                .putInt(places.size());
        for (LogPlace place : places) {
            byte[] name = name(place);
            contents.putLong(place.log().topicId().getMostSignificantBits())
                    .putLong(place.log().topicId().getLeastSignificantBits())
                    .putInt(place.log().partition())
                    .putLong(place.offset())
                    .putShort((short) name.length)
                    .put(name);
        }
        FORMAT.write(volume.disk(), volume.path().resolve(NAME), contents.flip());
    }

    private static byte[] name(LogPlace place) {
        return place.log().topic().getBytes(StandardCharsets.UTF_8);
    }
}
