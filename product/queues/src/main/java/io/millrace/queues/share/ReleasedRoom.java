package io.millrace.queues.share;

import io.millrace.protocol.state.BoundedCache;
import io.millrace.protocol.state.HeapSizes;
import java.util.Objects;

/**
 * Remembers how many sessions and partitions each share group has given up and not taken again. Members that restart may take that
 * much while the budget is full. Guarded by the lock of {@link ShareSessions}.
 */
final class ReleasedRoom {
    private static final int BYTES_MAX = 256 << 10;

    private final BoundedCache<String, Room> byGroup = new BoundedCache<>(BYTES_MAX);

    private record Room(int sessions, int partitions) {}

    boolean has(String groupId, int sessions, int partitions) {
        Room room = byGroup.get(groupId);
        return room != null && sessions <= room.sessions() && partitions <= room.partitions();
    }

    /** Notes that a group has so many more sessions and partitions, or fewer if the numbers are negative. */
    void changed(String groupId, int sessions, int partitions) {
        Room before = Objects.requireNonNullElse(byGroup.get(groupId), new Room(0, 0));
        Room after = new Room(Math.max(0, before.sessions() - sessions), Math.max(0, before.partitions() - partitions));
        if (!after.equals(before)) {
            byGroup.put(groupId, after, 2L * HeapSizes.MAP_ENTRY + HeapSizes.of(groupId));
        }
    }
}
