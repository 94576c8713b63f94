package io.millrace.broker.slow;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The measurements of this broker's work. None of them blocks.
 *
 * @param longestWaits see {@link io.millrace.replication.ReplicaWaits#takeLongest}
 * @param diskBytes appended to logs since the start
 * @param networkBytes received and sent by listeners since the start
 */
public record WorkSources(
        Supplier<Map<Integer, Long>> longestWaits, LongSupplier diskBytes, LongSupplier networkBytes) {}
