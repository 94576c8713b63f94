package io.millrace.connect.supervision;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorOffset;

/** The committed offsets at which a connector continues after a restart. Pure. */
record Position(Set<ConnectorOffset> offsets) {
    static final Position NONE = new Position(Set.of());

    private static final String SNAPSHOT = "snapshot";

    static Position of(List<ConnectorOffset> committed) {
        return new Position(committed.stream()
                .map(each -> isInSnapshot(each) ? new ConnectorOffset(each.partition(), Map.of(SNAPSHOT, true)) : each)
                .collect(Collectors.toSet()));
    }

    /** Debezium starts an unfinished snapshot from its first row, and the offset names the time of each attempt. */
    private static boolean isInSnapshot(ConnectorOffset committed) {
        Map<String, ?> offset = committed.offset();
        return offset != null
                && Set.of("true", "initial")
                        .contains(String.valueOf(offset.get(SNAPSHOT)).toLowerCase(Locale.ROOT))
                && !Boolean.parseBoolean(String.valueOf(offset.get("snapshot_completed")));
    }
}
