package io.millrace.standby.director;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.standby.StandbyStatus;
import io.millrace.standby.operation.CopyNote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the stops and delayed changes of topics. A promotion has to name them, also if this cluster restarts after the loss of the primary. */
final class StoredRows {
    private StoredRows() {}

    static List<StandbyStatus.Topic> read(ClusterImage image) {
        return image.topics().keySet().stream()
                .flatMap(name -> read(image, name).stream())
                .toList();
    }

    private static Optional<StandbyStatus.Topic> read(ClusterImage image, String topic) {
        return CopyNote.lastRow(topic).read(image).map(json -> RecordJson.read(StandbyStatus.Topic.class, json));
    }

    /** @param rows by name */
    static List<ConfigChange> changes(ClusterImage image, Map<String, StandbyStatus.Topic> rows) {
        List<ConfigChange> changes = new ArrayList<>();
        for (String name : image.topics().keySet()) {
            Optional<StandbyStatus.Topic> wanted = Optional.ofNullable(rows.get(name))
                    .filter(row -> !row.state().equals(StandbyStatus.FOLLOWING)
                            || !row.heldBack().isEmpty());
            if (!wanted.map(StoredRows::essence).equals(read(image, name).map(StoredRows::essence))) {
                CopyNote note = CopyNote.lastRow(name);
                changes.add(wanted.map(row -> note.store(RecordJson.write(row))).orElseGet(note::remove));
            }
        }
        return changes;
    }

    /** Leaves out the counts and remaining times, which change all the time. */
    private static String essence(StandbyStatus.Topic row) {
        return row.state() + row.heldBack().replaceAll("first \\d+", "");
    }
}
