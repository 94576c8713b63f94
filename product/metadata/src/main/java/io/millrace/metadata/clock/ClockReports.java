package io.millrace.metadata.clock;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds the time that a majority of the voters agrees on, from the last report of each. Pure; not thread-safe. */
public final class ClockReports {
    /** A report counts for several of the intervals in which a broker sends one. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Integer, Report> reports = new HashMap<>();

    private record Report(long timeMs, long receivedNanos) {}

    /**
     * Takes in the clock of a broker.
     *
     * @param voters broker ids. The clocks of other brokers do not count
     * @return the median of the clocks of a majority that lie within {@link ClusterClock#TOLERANCE_MS}. Without one, the latest time
     *     that a majority has reached. Empty if no majority has reported
     */
    public Optional<MajorityTime> add(int brokerId, long timeMs, Collection<Integer> voters, long nowNanos) {
        reports.put(brokerId, new Report(timeMs, nowNanos));
        reports.keySet().retainAll(voters);
        long[] times = voters.stream()
                .flatMap(voter -> Stream.ofNullable(reports.get(voter)))
                .filter(report -> nowNanos - report.receivedNanos <= VALID_NANOS)
                .mapToLong(report -> report.timeMs + TimeUnit.NANOSECONDS.toMillis(nowNanos - report.receivedNanos))
                .sorted()
                .toArray();
        int majority = voters.size() / 2 + 1;
        for (int first = 0; first + majority <= times.length; first++) {
            if (times[first + majority - 1] - times[first] <= ClusterClock.TOLERANCE_MS) {
                return Optional.of(new MajorityTime(times[first + (majority - 1) / 2], true));
            }
        }
        return times.length < majority
                ? Optional.empty()
                : Optional.of(new MajorityTime(times[times.length - majority], false));
    }
}
