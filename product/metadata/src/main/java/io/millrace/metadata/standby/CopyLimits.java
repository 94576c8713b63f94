package io.millrace.metadata.standby;

import java.util.List;

/**
 * The offsets from which the partitions of a copy neither delete, compact nor upload records.
 *
 * @param offsets by partition. Those of the last partitions may be missing
 */
public record CopyLimits(List<Long> offsets) {
    public CopyLimits {
        offsets = List.copyOf(offsets);
    }
}
