package io.millrace.standby.director;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.state.StateChange;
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
        return image.state()
                .get(StateParts.COPY_ROWS, topic)
                .map(row -> new StandbyStatus.Topic(
                        row.name(), row.state().word(), row.lag(), row.atRisk(), row.problem(), row.heldBack()));
    }

    /** @param heldBack describes the delayed changes of a topic that is copied */
    static List<StateChange<?, ?>> changes(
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
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (String name : image.topics().keySet()) {
            Optional<StandbyStatus.Topic> wanted = Optional.ofNullable(rows.get(name));
            if (!wanted.map(StoredRows::essence).equals(read(image, name).map(StoredRows::essence))) {
                changes.add(StateParts.COPY_ROWS.change(name, wanted.map(StoredRows::toStored)));
            }
        }
        return changes;
    }

    private static CopyRow toStored(StandbyStatus.Topic row) {
        return new CopyRow(
                row.name(), CopyRow.State.ofWord(row.state()), row.lag(), row.atRisk(), row.problem(), row.heldBack());
    }

    /** Leaves out the problem, which can have a remaining time. */
    private static List<String> essence(StandbyStatus.Topic row) {
        return List.of(row.state(), row.heldBack());
    }
}
