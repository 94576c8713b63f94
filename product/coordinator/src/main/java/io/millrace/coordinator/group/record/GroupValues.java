package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes and reads the values of consumer, share and streams groups: version 0, then the fields. Null stands for a tombstone. */
final class GroupValues {
    private GroupValues() {}

    static <T> @Nullable ByteBuffer write(@Nullable T value, BiConsumer<T, RecordFieldWriter> fields) {
        if (value == null) {
            return null;
        }
        RecordFieldWriter out = new RecordFieldWriter().int16(0);
        fields.accept(value, out);
        return out.done();
    }

    static <T> @Nullable T read(String kind, @Nullable ByteBuffer value, Function<RecordFieldReader, T> fields) {
        return value == null ? null : fields.apply(RecordFieldReader.ofVersion0(value, kind));
    }
}
