package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;

/**
 * Key of the record of a classic group.
 *
 * <pre>
 *   int16   version     2
 *   string  group ID
 * </pre>
 */
public record GroupMetadataKey(String group) {
    static final short VERSION = 2;

    ByteBuffer write() {
        return new RecordFieldWriter().int16(VERSION).string(group, false).done();
    }

    /** Reads the fields after the version. */
    static GroupMetadataKey read(RecordFieldReader in) {
        return new GroupMetadataKey(in.string(false));
    }
}
