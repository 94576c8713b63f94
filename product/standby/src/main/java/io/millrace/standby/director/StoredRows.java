package io.millrace.standby.director;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CopyNote;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.standby.StandbyStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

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

    /** @param heldBack describes the delayed changes of a topic that is copied */
    static List<ConfigChange> changes(
            ClusterImage image, List<StandbyStatus.Topic> stops, UnaryOperator<String> heldBack) {
        Map<String, StandbyStatus.Topic> rows = new HashMap<>();
        for (TopicImage topic : Clusters.marked(image, CopyMark::isReadOnly)) {
            String delayed = heldBack.apply(topic.name());
            if (!delayed.isEmpty()) {
                rows.put(
                        topic.name(),
                        new StandbyStatus.Topic(
                                topic.name(),
                                StandbyStatus.FOLLOWING,
                                StandbyStatus.UNKNOWN,
                                StandbyStatus.UNKNOWN,
                                "",
                                delayed));
            }
        }
        stops.forEach(row -> rows.put(row.name(), row));
        List<ConfigChange> changes = new ArrayList<>();
        for (String name : image.topics().keySet()) {
            Optional<StandbyStatus.Topic> wanted = Optional.ofNullable(rows.get(name));
            if (!wanted.map(StoredRows::essence).equals(read(image, name).map(StoredRows::essence))) {
                CopyNote note = CopyNote.lastRow(name);
                changes.add(wanted.map(row -> note.store(RecordJson.write(row))).orElseGet(note::remove));
            }
        }
        return changes;
    }

    /** Leaves out the problem, which can have a remaining time. */
    private static List<String> essence(StandbyStatus.Topic row) {
        return List.of(row.state(), row.heldBack());
    }
}
