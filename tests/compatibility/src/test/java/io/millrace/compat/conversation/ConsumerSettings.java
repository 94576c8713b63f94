package io.millrace.compat.conversation;

import java.util.List;
import org.apache.kafka.common.IsolationLevel;

/**
 * The configuration of a consumer. {@link Transcript} chooses {@code fetch.max.wait.ms}.
 *
 * @param version of its Fetch requests, which stands for the age of the client
 */
record ConsumerSettings(
        short version,
        int fetchMinBytes,
        int fetchMaxBytes,
        int maxPartitionFetchBytes,
        IsolationLevel isolation,
        boolean usesSession) {
    private static final int FIRST_VERSION_WITH_SESSIONS = 7;

    private record Sizes(int min, int max, int partitionMax) {}

    /** Defaults and common tuning advice: for throughput, for fewer requests, for large records, and for little memory. */
    private static final List<Sizes> ADVISED = List.of(
            new Sizes(1, 50 << 20, 1 << 20),
            new Sizes(100_000, 50 << 20, 1 << 20),
            new Sizes(65_536, 50 << 20, 1 << 20),
            new Sizes(1 << 20, 50 << 20, 1 << 20),
            new Sizes(1 << 20, 100 << 20, 10 << 20),
            new Sizes(1 << 20, 1 << 20, 262_144));

    static ConsumerSettings draw(Draw draw) {
        short version = (short) draw.oneOf(4, 6, 8, 10, 11, 11, 12, 13, 15, 16, 17, 18, 18);
        Sizes sizes = draw.percent(50)
                ? draw.oneOf(ADVISED)
                : new Sizes(draw.between(1, 8 << 20), draw.between(16_384, 50 << 20), draw.between(4096, 10 << 20));
        return new ConsumerSettings(
                version,
                sizes.min(),
                sizes.max(),
                sizes.partitionMax(),
                draw.oneOf(List.of(IsolationLevel.values())),
                draw.percent(60) && version >= FIRST_VERSION_WITH_SESSIONS);
    }
}
