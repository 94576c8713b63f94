package io.millrace.cli.decode;

import io.millrace.coordinator.record.MalformedRecordException;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.Record;

/** Decodes control records. Of transaction markers (KIP-98) it shows key and value, of other control records only the type. */
final class ControlRecords {
    private ControlRecords() {}

    static Decoded decode(Record record) {
        try {
            ControlRecordType type = ControlRecordType.parse(record.key());
            Map<String, Object> key = Map.of("control", type.name().toLowerCase(Locale.ROOT));
            return switch (type) {
                case COMMIT, ABORT ->
                    Decoded.of(
                            key,
                            Map.of(
                                    "coordinatorEpoch",
                                    EndTransactionMarker.deserialize(record).coordinatorEpoch()));
                default -> Decoded.of(key, record.value());
            };
        } catch (KafkaException | IllegalArgumentException e) {
            throw new MalformedRecordException("not a valid control record: " + e.getMessage(), e);
        }
    }
}
