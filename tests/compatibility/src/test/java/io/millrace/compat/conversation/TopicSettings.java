package io.millrace.compat.conversation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The topic of a conversation. Times are whole hours, so that the duration of a run decides nothing. */
record TopicSettings(int partitions, Map<String, String> configs) {
    private static final int MESSAGE_BYTES_DEFAULT = 1_048_588;
    private static final int SEGMENT_BYTES_DEFAULT = 1 << 30;

    static TopicSettings draw(Draw draw) {
        var configs = new TreeMap<String, Object>();
        if (draw.percent(50)) {
            configs.put("segment.bytes", draw.oneOf(1 << 20, 1 << 20, 2 << 20, 100 << 20));
        }
        if (draw.percent(30)) {
            configs.put("segment.ms", hours(draw.oneOf(1, 6, 24)));
        }
        if (draw.percent(40)) {
            configs.put("max.message.bytes", draw.oneOf(64_000, 262_144, 1_000_012, 2 << 20, 10 << 20));
        }
        if (draw.percent(35)) {
            configs.put("compression.type", draw.oneOf(List.of("uncompressed", "gzip", "snappy", "lz4", "zstd")));
        }
        if (draw.percent(25)) {
            configs.put("cleanup.policy", draw.oneOf(List.of("compact", "compact,delete")));
            configs.put("min.compaction.lag.ms", hours(10_000));
        }
        if (draw.percent(20)) {
            configs.put("message.timestamp.type", "LogAppendTime");
        }
        if (draw.percent(15)) {
            configs.put("message.timestamp.before.max.ms", hours(draw.oneOf(1, 24, 168)));
        }
        if (draw.percent(15)) {
            configs.put("message.timestamp.after.max.ms", draw.oneOf(List.of(hours(24), Long.MAX_VALUE)));
        }
        if (draw.percent(20)) {
            configs.put("min.insync.replicas", 2);
        }
        if (draw.percent(20)) {
            configs.put("index.interval.bytes", draw.oneOf(0, 512, 65_536, 1 << 20));
        }
        var texts = new TreeMap<String, String>();
        configs.forEach((key, value) -> texts.put(key, value.toString()));
        return new TopicSettings(draw.oneOf(1, 1, 2, 3, 6, 12), texts);
    }

    static long hours(int count) {
        return Duration.ofHours(count).toMillis();
    }

    /** The size of the largest batch that the topic accepts. */
    int batchBytesMax() {
        return Math.min(
                number("max.message.bytes", MESSAGE_BYTES_DEFAULT), number("segment.bytes", SEGMENT_BYTES_DEFAULT));
    }

    boolean hasCreateTimes() {
        return !configs.containsKey("message.timestamp.type");
    }

    private int number(String key, int otherwise) {
        String value = configs.get(key);
        return value == null ? otherwise : Integer.parseInt(value);
    }
}
