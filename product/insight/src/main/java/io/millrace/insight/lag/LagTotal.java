package io.millrace.insight.lag;

import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The lag of a group in several partitions.
 *
 * @param records a lower bound if {@code unknown} is positive
 * @param behindMs the largest of the partitions; {@link ConsumerLag#UNKNOWN} if that of any partition is unknown
 * @param leftOut number of partitions with records but without an offset
 * @param unknown number of partitions whose offsets could not be read
 */
public record LagTotal(long records, long behindMs, long leftOut, long unknown) {
    public static LagTotal of(List<PartitionLag> lags) {
        return new LagTotal(
                lags.stream().mapToLong(PartitionLag::records).sum(),
                lags.stream().anyMatch(lag -> lag.behindMs() == ConsumerLag.UNKNOWN)
                        ? ConsumerLag.UNKNOWN
                        : lags.stream().mapToLong(PartitionLag::behindMs).max().orElse(0),
                lags.stream().filter(PartitionLag::isLeftOut).count(),
                lags.stream().filter(lag -> !lag.isKnown()).count());
    }

    public static Map<String, List<PartitionLag>> byTopic(List<PartitionLag> lags) {
        return lags.stream()
                .collect(Collectors.groupingBy(lag -> lag.partition().topic()));
    }
}
