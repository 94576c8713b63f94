package io.millrace.metadata.standby;

import java.util.Map;

/** The values in a broker's file that decide when it removes tombstones. The next start compares its file with them. */
public record FileCompaction(Map<String, String> values) {
    public static final FileCompaction NONE = new FileCompaction(Map.of());
}
