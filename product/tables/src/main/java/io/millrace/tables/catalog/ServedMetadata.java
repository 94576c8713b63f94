package io.millrace.tables.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.metadata.state.StoredTable;
import io.millrace.tables.TableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Makes the copy of a table's metadata that brokers give to readers. It has the newest snapshots, as many as fit into an entry. Pure. */
final class ServedMetadata {
    private static final int SNAPSHOTS_MAX = 300;
    private static final JsonMapper JSON = new JsonMapper();

    private ServedMetadata() {}

    static String of(String metadata) {
        try {
            var tree = (ObjectNode) JSON.readTree(metadata);
            tree.remove("metadata-log");
            for (int count = SNAPSHOTS_MAX; count > 0; count /= 2) {
                keepNewest(tree, count);
                byte[] json = JSON.writeValueAsBytes(tree);
                var packed = new ByteArrayOutputStream();
                try (var out = new GZIPOutputStream(packed)) {
                    out.write(json);
                }
                String text = Base64.getEncoder().encodeToString(packed.toByteArray());
                if (text.length() <= StoredTable.METADATA_CHARS_MAX && json.length <= StoredTable.JSON_BYTES_MAX) {
                    return text;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot compress in memory", e);
        }
        throw TableException.stopped(
                "The schema and the offsets of the table are too large for the cluster's catalogue."
                        + " Use an outside one with --catalog.");
    }

    private static void keepNewest(ObjectNode table, int count) {
        List<JsonNode> kept = table.path("snapshots")
                .valueStream()
                .sorted(Comparator.<JsonNode>comparingLong(
                                snapshot -> snapshot.path("sequence-number").asLong())
                        .reversed())
                .limit(count)
                .toList();
        Set<String> ids = kept.stream()
                .map(snapshot -> snapshot.path("snapshot-id").asText())
                .collect(Collectors.toSet());
        Set<String> schemas = Stream.concat(
                        Stream.of(table.path("current-schema-id")),
                        kept.stream().map(snapshot -> snapshot.path("schema-id")))
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
        for (String list : List.of("snapshots", "snapshot-log")) {
            table.withArrayProperty(list)
                    .removeIf(each -> !ids.contains(each.path("snapshot-id").asText()));
        }
        table.withArrayProperty("schemas")
                .removeIf(schema -> !schemas.contains(schema.path("schema-id").asText()));
    }
}
