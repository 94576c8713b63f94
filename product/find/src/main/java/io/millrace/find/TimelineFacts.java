package io.millrace.find;

import io.millrace.api.find.TimelineEntry;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.find.scan.FoundRecord;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Adds the groups that have passed a record, and its dead letters. Pure. */
final class TimelineFacts {
    /** Keeps a page small if thousands of groups read a topic. */
    private static final int GROUPS_MAX = 50;

    private final TopicScope scope;
    private final DeadLetterLinks links;
    private final Consumer<String> notes;
    private final Map<TopicPartition, List<LagRow>> positions;
    private final Map<FoundRecord.Position, List<TimelineEntry.Letter>> letters = new HashMap<>();

    /** @param lag the positions of the groups that the user may describe */
    TimelineFacts(TopicScope scope, List<FoundRecord> timeline, ActivityReport<LagRow> lag, Consumer<String> notes) {
        this.scope = scope;
        this.links = new DeadLetterLinks(scope, timeline);
        this.notes = notes;
        this.positions = lag.rows().stream()
                .sorted(Comparator.comparing(LagRow::group))
                .collect(Collectors.groupingBy(row -> new TopicPartition(row.topic(), row.partition())));
        for (FoundRecord each : timeline) {
            links.origin(each)
                    .ifPresent(
                            origin -> letters.computeIfAbsent(FoundRecord.Position.of(origin), _ -> new ArrayList<>())
                                    .add(new TimelineEntry.Letter(
                                            origin.group(), each.topic(), each.partition(), each.offset())));
        }
        if (!lag.missingBrokers().isEmpty()) {
            notes.accept(
                    "Groups can be missing, because " + Amounts.brokers(lag.missingBrokers()) + " did not report.");
        }
        if (lag.truncated()) {
            notes.accept("Groups can be missing, because the cluster has more positions than one report holds.");
        }
    }

    TimelineEntry entry(FoundRecord found) {
        List<LagRow> readers = positions.getOrDefault(found.id(), List.of());
        if (readers.size() > GROUPS_MAX) {
            notes.accept("Of the groups of " + found.topic() + ", only the first " + GROUPS_MAX + " are listed.");
        }
        List<TimelineEntry.GroupState> groups = new ArrayList<>();
        for (LagRow row : readers.subList(0, Math.min(readers.size(), GROUPS_MAX))) {
            String group = FoundRecord.shortened(row.group());
            groups.add(new TimelineEntry.GroupState(group, state(row, found.offset())));
            if (scope.hidesLettersOf(row.group())) {
                notes.accept("The dead letters of the group " + group + " are in a topic that you may not read.");
            }
        }
        return new TimelineEntry(
                found.topic(),
                found.partition(),
                found.offset(),
                found.timestampMs(),
                found.content(),
                groups,
                letters.getOrDefault(found.position(), List.of()),
                links.origin(found)
                        .map(origin -> new TimelineEntry.Letter(
                                origin.group(), origin.topic(), origin.partition(), origin.offset())));
    }

    /** The position of a share group is its first unfinished record. */
    static TimelineEntry.State state(LagRow row, long offset) {
        if (row.committedOffset() > offset) {
            return TimelineEntry.State.PASSED;
        }
        boolean mayHaveFinished = row.type().equals("share")
                && row.committedOffset() < offset
                && (row.lag() < 0 || row.lag() != row.endOffset() - row.committedOffset());
        return row.committedOffset() < 0 || mayHaveFinished ? TimelineEntry.State.UNKNOWN : TimelineEntry.State.BEHIND;
    }
}
