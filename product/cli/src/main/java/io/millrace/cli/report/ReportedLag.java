package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityRows.LagRow;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** The brokers' report on the lag of one group. Unlike offsets alone, it tells unread records from markers and aborted records. */
public record ReportedLag(Map<TopicPartition, LagRow> rows) {
    /** Has no rows if the broker has no reports. */
    public static ReportedLag read(Admin admin, String group) {
        try {
            return new ReportedLag(ActivityClient.rows(admin, Subject.LAG, group, LagRow.class)
                    .filter(row -> row.group().equals(group) && row.lag() >= 0 && row.endOffset() >= 0)
                    .collect(Collectors.toMap(row -> new TopicPartition(row.topic(), row.partition()), row -> row)));
        } catch (TopicAuthorizationException e) {
            return new ReportedLag(Map.of()); // Apache Kafka applies the ACLs of topics to the name of the report
        }
    }

    /** Returns the row of a partition, unless the group was further ahead at the time of the report. */
    public Optional<LagRow> at(TopicPartition partition, long committed) {
        return Optional.ofNullable(rows.get(partition)).filter(row -> row.committedOffset() <= committed);
    }

    /** Returns the offset of the oldest record that the group has not read. A share group's lag has gaps, so it gives no such offset. */
    public long firstUnread(TopicPartition partition, long committed, long logStart) {
        long reported = at(partition, committed)
                .filter(row -> row.lag() == 0 || !row.type().equals("share"))
                .map(row -> row.endOffset() - row.lag())
                .orElse(0L);
        return Math.max(reported, Math.max(committed, logStart));
    }

    public long records(TopicPartition partition, long committed, long logStart, long end) {
        return Math.max(0, end - firstUnread(partition, committed, logStart));
    }
}
