package io.millrace.console.cluster;

import io.millrace.api.report.ActivityRows.TrafficRow;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Combines the brokers' own samples of their traffic, so that the graph of the overview starts with the last minutes. */
final class TrafficHistory {
    /** A rate over a shorter time would be mostly noise. */
    private static final long AGE_MS_MIN = 1_000;

    /** @param rows one of each broker that was running then */
    record Sample(long nowMs, List<TrafficRow> rows) {}

    private TrafficHistory() {}

    /**
     * Returns the samples of the cluster, the oldest first. Brokers sample at the same interval but not at the same moment, so their
     * samples are matched from the newest on.
     *
     * @param rows for each broker its samples, the oldest first, and then its present counters
     */
    static List<Sample> of(List<TrafficRow> rows, long nowMs) {
        List<Sample> newestFirst = new ArrayList<>();
        for (List<TrafficRow> own :
                rows.stream().collect(Collectors.groupingBy(TrafficRow::broker)).values()) {
            long presentMs = own.getLast().monotonicMs();
            List<TrafficRow> earlier = own.subList(0, own.size() - 1).stream()
                    .filter(row -> own.size() == 2 || presentMs - row.monotonicMs() >= AGE_MS_MIN)
                    .toList()
                    .reversed();
            for (int index = 0; index < earlier.size(); index++) {
                TrafficRow row = earlier.get(index);
                if (index == newestFirst.size()) {
                    newestFirst.add(new Sample(nowMs - (presentMs - row.monotonicMs()), new ArrayList<>()));
                }
                newestFirst.get(index).rows().add(row);
            }
        }
        return newestFirst.reversed();
    }
}
