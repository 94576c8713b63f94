package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.migration.SilentListener;
import io.millrace.migration.records.PartitionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** The topic {@code week} has one record for each hour of its retention. Those of {@code hour} expire an hour after the backup. */
class ExpiredRecordsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final ClusterSnapshot SAVED = new ClusterSnapshot(
            List.of(topic("week", 168), topic("hour", 1)),
            List.of(range("week", 168), range("hour", 1)),
            List.of(),
            ClusterPolicies.NONE);

    private static TopicDefinition topic(String name, long hours) {
        return new TopicDefinition(
                name, Uuid.ONE_UUID, 1, Map.of("retention.ms", Long.toString(hours * HOUR_MS)), Map.of());
    }

    private static PartitionRange range(String topic, long records) {
        return new PartitionRange(new TopicPartition(topic, 0), 0, records, false);
    }

    private static void check(ClusterSnapshot saved, int ageHours, Map<String, String> config) {
        long savedMs = System.currentTimeMillis() - ageHours * HOUR_MS;
        new ExpiredRecords(false, new TransferWarnings(new SilentListener()))
                .check(
                        saved,
                        savedMs,
                        config,
                        (range, hasExpired) -> new ExpiredRecords.Expiry(
                                LongStream.range(0, range.offsets())
                                        .filter(hours -> hasExpired.test(savedMs - hours * HOUR_MS - HOUR_MS / 2))
                                        .count(),
                                range.offsets()));
    }

    @Test
    void acceptsWhatTheOriginalWouldHaveDeletedSinceARecentBackup() {
        assertThatCode(() -> check(SAVED, 30, Map.of())).doesNotThrowAnyException();
    }

    @Test
    void refusesAnOldBackupUnlessItsRecordsAreKept() {
        assertThatThrownBy(() -> check(SAVED, 72, Map.of())).hasMessageContaining("72 of 168 in week");
        assertThatCode(() -> check(SAVED, 72, Map.of("retention.ms", "-1"))).doesNotThrowAnyException();
    }

    @Test
    void refusesARecentBackupOfWhichNothingWouldStay() {
        assertThatThrownBy(() -> check(SAVED.only(Set.of("hour")), 30, Map.of()))
                .hasMessageContaining("1 of 1 in hour");
    }
}
