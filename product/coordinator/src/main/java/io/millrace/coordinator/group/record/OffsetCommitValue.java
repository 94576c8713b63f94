package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * A committed offset.
 *
 * <pre>
 *   version           0  1  2  3  4
 *   int16   version   x  x  x  x  x
 *   int64   offset    x  x  x  x  x
 *   int32   leader epoch         x  x    -1: unknown
 *   string  metadata  x  x  x  x  compact
 *   int64   commit timestamp, ms
 *                     x  x  x  x  x
 *   int64   expire timestamp, ms
 *                        x               -1: offsets.retention.minutes applies
 *   tagged 0, uuid topic ID         x    omitted if unknown
 * </pre>
 *
 * Kafka 4.4 writes version 4, or version 1 if the request set its own retention (OffsetCommit up to version 4).
 *
 * @param leaderEpoch epoch of the last consumed record, {@link #NONE} if unknown
 * @param expireTimestampMs when the retention that the client requested ends; {@link #NONE} if it requested none
 * @param topicId {@link Uuid#ZERO_UUID} if unknown
 */
public record OffsetCommitValue(
        long offset, int leaderEpoch, String metadata, long commitTimestampMs, long expireTimestampMs, Uuid topicId) {
    public static final int NONE = -1;
    static final short HIGHEST_VERSION = 4;
    private static final short EXPIRING_VERSION = 1;
    private static final int TOPIC_ID_TAG = 0;

    ByteBuffer write() {
        return write(expireTimestampMs == NONE ? HIGHEST_VERSION : EXPIRING_VERSION);
    }

    ByteBuffer write(short version) {
        RecordFieldWriter out = new RecordFieldWriter().int16(version).int64(offset);
        if (version >= 3) {
            out.int32(leaderEpoch);
        }
        out.string(metadata, version >= 4).int64(commitTimestampMs);
        if (version == EXPIRING_VERSION) {
            out.int64(expireTimestampMs);
        }
        if (version >= 4) {
            writeTags(out);
        }
        return out.done();
    }

    private void writeTags(RecordFieldWriter out) {
        if (topicId.equals(Uuid.ZERO_UUID)) {
            out.unsignedVarint(0);
        } else {
            out.unsignedVarint(1)
                    .unsignedVarint(TOPIC_ID_TAG)
                    .unsignedVarint(2 * Long.BYTES)
                    .uuid(topicId);
        }
    }

    /**
     * @throws MalformedRecordException if the version is not supported, the value is truncated or a length is invalid
     */
    static OffsetCommitValue read(ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(value);
        short version = in.int16();
        if (version < 0 || version > HIGHEST_VERSION) {
            throw new MalformedRecordException("Cannot read a committed offset of version " + version
                    + ": versions 0 to " + HIGHEST_VERSION + " are supported. Was it written by a newer version?");
        }
        long offset = in.int64();
        int leaderEpoch = version >= 3 ? in.int32() : NONE;
        String metadata = in.string(version >= 4);
        long commitTimestampMs = in.int64();
        long expireTimestampMs = version == EXPIRING_VERSION ? in.int64() : NONE;
        Uuid topicId = version >= 4 ? readTags(in) : Uuid.ZERO_UUID;
        return new OffsetCommitValue(offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId);
    }

    private static Uuid readTags(RecordFieldReader in) {
        Uuid topicId = Uuid.ZERO_UUID;
        for (int left = in.unsignedVarint(); left > 0; left--) {
            int tag = in.unsignedVarint();
            int size = in.unsignedVarint();
            if (tag == TOPIC_ID_TAG) {
                topicId = in.uuid();
            } else {
                in.skip(size);
            }
        }
        return topicId;
    }
}
