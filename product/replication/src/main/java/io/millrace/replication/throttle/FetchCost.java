package io.millrace.replication.throttle;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchResponse;

/** Tells whether a follower's fetch was so slow that copies should give way. Its in-sync partitions, and so their producers, wait for each response. */
public final class FetchCost {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A longer time is rather a pause of a broker. */
    private static final long COUNTED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** With a smaller response, the leader has probably waited for records. */
    private static final int BYTES_MIN = 256 << 10;

    private FetchCost() {}

    /** Returns half the rate of a slow response in bytes per second, and otherwise {@link Long#MAX_VALUE}. */
    public static long tolerableRate(FetchResponseData response, long fetchNanos) {
        if (fetchNanos < SLOW_NANOS) {
            return Long.MAX_VALUE;
        }
        long bytes = 0;
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                bytes += FetchResponse.recordsSize(partition);
            }
        }
        return bytes < BYTES_MIN
                ? Long.MAX_VALUE
                : bytes * TimeUnit.SECONDS.toNanos(1) / Math.min(fetchNanos, COUNTED_NANOS_MAX) / 2;
    }
}
