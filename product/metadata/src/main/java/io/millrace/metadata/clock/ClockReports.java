package io.millrace.metadata.clock;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds the time that a majority of the voters agrees on, from the last report of each. Pure; not thread-safe. */
public final class ClockReports {
    /** A report counts for several of the intervals in which a broker sends one. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Integer, Report> reports = new HashMap<>();

    private record Report(long timeMs, boolean isConfirmed, long receivedNanos) {
        long continuedMs(long nowNanos) {
            return timeMs + TimeUnit.NANOSECONDS.toMillis(nowNanos - receivedNanos);
        }
    }

    /**
     * Takes in the clock of a broker.
     *
     * @param isConfirmed see {@link ClusterClock#isConfirmed}
     * @param voters broker ids. The clocks of other brokers do not count
     * @return the median of the clocks of a majority that lie within {@link ClusterClock#TOLERANCE_MS}. Without one, the earliest
     *     confirmed clock, or else the latest time that a majority has reached. Empty if no majority has reported
     */
    public Optional<MajorityTime> add(
            int brokerId, long timeMs, boolean isConfirmed, Collection<Integer> voters, long nowNanos) {
        reports.put(brokerId, new Report(timeMs, isConfirmed, nowNanos));
        reports.keySet().retainAll(voters);
        List<Report> valid = voters.stream()
                .flatMap(voter -> Stream.ofNullable(reports.get(voter)))
                .filter(report -> nowNanos - report.receivedNanos <= VALID_NANOS)
                .toList();
        int majority = voters.size() / 2 + 1;
        if (valid.size() < majority) {
            return Optional.empty();
        }
        long[] times = valid.stream()
                .mapToLong(report -> report.continuedMs(nowNanos))
                .sorted()
                .toArray();
        for (int first = 0; first + majority <= times.length; first++) {
            if (times[first + majority - 1] - times[first] <= ClusterClock.TOLERANCE_MS) {
                return Optional.of(new MajorityTime(times[first + (majority - 1) / 2], true));
            }
        }
        OptionalLong confirmedMs = valid.stream()
                .filter(Report::isConfirmed)
                .mapToLong(report -> report.continuedMs(nowNanos))
                .min();
        return Optional.of(
                new MajorityTime(confirmedMs.orElse(times[times.length - majority]), confirmedMs.isPresent()));
    }
}
