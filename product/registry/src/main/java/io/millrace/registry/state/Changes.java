package io.millrace.registry.state;

import io.millrace.registry.state.RegistryRecord.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Collects the records of one write, and keeps the state that they lead to. The records may need several batches, so every prefix of them
 * must leave a usable state: the counters come first, a schema before its versions, and a version before those that refer to it.
 */
public final class Changes {
    private final List<RegistryRecord> records = new ArrayList<>();
    private final RegistryState before;
    private final long nowMs;
    private final int lastAvoidedId;
    private RegistryState state;
    private int highestId;

    public Changes(RegistryState state, long nowMs) {
        this(state, nowMs, 0);
    }

    /** @param lastAvoidedId a new schema gets an id above it. Other writes do not store it */
    Changes(RegistryState state, long nowMs, int lastAvoidedId) {
        this.lastAvoidedId = lastAvoidedId;
        this.before = state;
        this.state = state;
        this.nowMs = nowMs;
        this.highestId = state.highestId();
    }

    /** The state after the changes so far, except for its counters. */
    public RegistryState state() {
        return state;
    }

    public boolean isEmpty() {
        return records.isEmpty() && highestId == before.highestId();
    }

    long nowMs() {
        return nowMs;
    }

    void add(RegistryRecord record) {
        records.add(record);
        state = state.apply(record);
    }

    int nextId() {
        reserveIds(lastAvoidedId);
        if (highestId == Integer.MAX_VALUE) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    "The registry has no further id: " + highestId
                            + " was used. Register schemas with unused ids in the mode IMPORT.");
        }
        return ++highestId;
    }

    /** Leaves one id unused, above all that the state has. */
    void skipId() {
        reserveIds(Math.clamp(state.highestKnownId() + 1L, 0, Integer.MAX_VALUE));
    }

    /** Keeps the registry from choosing this id or a lower one. */
    public void reserveIds(int highest) {
        highestId = Math.max(highestId, highest);
    }

    List<RegistryRecord> records() {
        return isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(new Counters(highestId, before.revision() + 1)), records.stream())
                        .toList();
    }
}
