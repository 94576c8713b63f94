package io.millrace.cli.topic;

import io.millrace.api.report.TieredRow;
import io.millrace.api.report.TieredTotals;
import io.millrace.cli.output.Table;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code topic describe} about tiered storage.
 *
 * @param rows empty for a topic that is not tiered
 */
record TieredDetails(List<TieredRow> rows) {
    /** Returns lines that each start with a line break. */
    String summary() {
        return TieredTotals.of(rows).map(TieredDetails::summary).orElse("");
    }

    private static String summary(TieredTotals totals) {
        return "\nTiered storage: " + bytes(totals.remoteBytes()) + " remote"
                + (totals.inheritedBytes() == 0 ? "" : " (" + bytes(totals.inheritedBytes()) + " inherited)") + ", "
                + bytes(totals.localBytes()) + " local on the leaders, " + bytes(totals.uploadLagBytes())
                + " to upload\nRestore point: "
                + (totals.restorePointAgeMs() < 0 ? "none" : Amounts.duration(totals.restorePointAgeMs()) + " old")
                + (totals.uploadError().isEmpty() ? "" : "\nUpload error: " + Table.printable(totals.uploadError()));
    }

    /** Returns a table after an empty line. */
    String table() {
        var table = new Table("PARTITION", "LOCAL START", "REMOTE END", "LOCAL", "REMOTE", "SEGMENTS", "TO UPLOAD");
        rows.forEach(row -> table.row(
                row.partition(),
                row.localStartOffset() < 0 ? null : row.localStartOffset(),
                row.remoteEndOffset() < 0 ? null : row.remoteEndOffset(),
                bytes(row.localBytes()),
                bytes(row.remoteBytes()),
                row.remoteSegments(),
                bytes(row.uploadLagBytes())));
        return rows.isEmpty() ? "" : '\n' + table.text();
    }

    private static @Nullable String bytes(long bytes) {
        return bytes < 0 ? null : Amounts.bytes((double) bytes);
    }

    Optional<Map<String, Object>> toJson() {
        return TieredTotals.of(rows).map(totals -> {
            Map<String, Object> object = RecordJson.fields(totals);
            object.put("partitions", rows.stream().map(TieredDetails::toJson).toList());
            return object;
        });
    }

    private static Map<String, Object> toJson(TieredRow row) {
        Map<String, Object> object = RecordJson.fields(row);
        object.remove("topic");
        object.remove("restorePointAgeMs");
        return object;
    }
}
