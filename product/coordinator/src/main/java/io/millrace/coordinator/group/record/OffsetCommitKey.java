package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;

/**
 * Key of the record of a committed offset.
 *
 * <pre>
 *   int16   version     0 or 1, with the same layout; written as 1
 *   string  group ID
 *   string  topic
 *   int32   partition
 * </pre>
 */
public record OffsetCommitKey(String group, String topic, int partition) {
    static final short LEGACY_VERSION = 0;
    static final short VERSION = 1;

    ByteBuffer write() {
        return write(VERSION);
    }

    ByteBuffer write(short version) {
        return new RecordFieldWriter()
                .int16(version)
                .string(group, false)
                .string(topic, false)
                .int32(partition)
                .done();
    }

    /** Reads the fields after the version. */
    static OffsetCommitKey read(RecordFieldReader in) {
        return new OffsetCommitKey(in.string(false), in.string(false), in.int32());
    }
}
