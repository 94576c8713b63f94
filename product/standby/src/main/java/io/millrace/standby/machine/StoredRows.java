package io.millrace.standby.machine;

import com.google.common.collect.Sets;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/** Stores the stops and delayed changes of topics. A promotion has to name them, also if this cluster restarts after the loss of the primary. */
final class StoredRows {
    private StoredRows() {}

    static Map<String, TopicNote> read(ClusterImage image) {
        Map<String, TopicNote> notes = new HashMap<>();
        for (String name : image.state().keys(StateParts.COPY_ROWS)) {
            CopyRow row = image.state().get(StateParts.COPY_ROWS, name).orElseThrow();
            notes.put(name, new TopicNote(row.state(), row.problem(), row.heldBack(), 0));
        }
        return notes;
    }

    /** Returns the stops that only a deletion of the copy ends. The leader of an idle copy does not report them. */
    static Map<String, TopicNote> lastingStops(ClusterImage image) {
        Map<String, TopicNote> notes = new HashMap<>();
        for (TopicPartition partition : image.state().keys(StateParts.COPY_STOPS)) {
            notes.put(
                    partition.topic(),
                    TopicNote.stopped("Partition " + partition.partition() + ": "
                            + image.state()
                                    .get(StateParts.COPY_STOPS, partition)
                                    .orElseThrow()));
        }
        return notes;
    }

    static List<StateChange<?, ?>> changes(ClusterImage image, Map<String, TopicNote> notes) {
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (String name :
                new TreeSet<>(Sets.union(notes.keySet(), image.state().keys(StateParts.COPY_ROWS)))) {
            Optional<CopyRow> wanted = Optional.ofNullable(notes.get(name))
                    .filter(_ -> image.topic(name).isPresent())
                    .map(note -> new CopyRow(
                            name,
                            note.state(),
                            StandbyStatus.UNKNOWN,
                            StandbyStatus.UNKNOWN,
                            note.problem(),
                            note.heldBack(false)));
            if (!wanted.map(StoredRows::essence)
                    .equals(image.state().get(StateParts.COPY_ROWS, name).map(StoredRows::essence))) {
                changes.add(StateParts.COPY_ROWS.change(name, wanted));
            }
        }
        return changes;
    }

    /** Leaves out the problem, which can have a remaining time. */
    private static List<?> essence(CopyRow row) {
        return List.of(row.state(), row.heldBack());
    }
}
