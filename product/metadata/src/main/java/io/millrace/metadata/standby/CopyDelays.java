package io.millrace.metadata.standby;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The changes of a primary's topic that would delete records of its copy, each with the time at which the standby first saw it.
 *
 * @param deletedMs present if the primary lacks the topic
 * @param settings by configuration key
 */
public record CopyDelays(Optional<Long> deletedMs, Map<String, Setting> settings, Optional<Purge> purge) {
    public static final CopyDelays NONE = new CopyDelays(Optional.empty(), Map.of(), Optional.empty());

    public record Setting(String value, long sinceMs) {}

    /** @param starts the primary's log start offsets, by partition */
    public record Purge(List<Long> starts, long sinceMs) {}
}
