package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.migration.SilentListener;
import io.millrace.migration.records.PartitionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** The topic {@code week} has one record for each hour of its retention. Those of {@code hour} expire an hour after the backup. */
class ExpiredRecordsTest {
    private static final long HOUR_MS = 3_600_000;
    private static final ClusterSnapshot SAVED = new ClusterSnapshot(
            List.of(topic("week", 168), topic("hour", 1)),
            List.of(range("week", 168), range("hour", 1)),
            List.of(),
            ClusterPolicies.NONE);

    private static final Map<ConfigResource, Map<String, String>> CONFIGS = Map.of(
            new ConfigResource(ConfigResource.Type.GROUP, "queue"), Map.of(GroupConfigs.DEAD_LETTER_TOPIC, "hour"));

    private static ClusterSnapshot readBy(String shareGroup, long start) {
        var offsets = Map.of(new TopicPartition("week", 0), new OffsetAndMetadata(start));
        return new ClusterSnapshot(
                SAVED.topics(),
                List.of(new PartitionRange(new TopicPartition("week", 0), 100, 268, false), range("hour", 1)),
                List.of(new GroupPositions(shareGroup, true, offsets)),
                ClusterPolicies.NONE);
    }

    private static TopicDefinition topic(String name, long hours) {
        return new TopicDefinition(
                name, Uuid.ONE_UUID, 1, Map.of("retention.ms", Long.toString(hours * HOUR_MS)), Map.of());
    }

    private static PartitionRange range(String topic, long records) {
        return new PartitionRange(new TopicPartition(topic, 0), 0, records, false);
    }

    private static void check(ClusterSnapshot saved, int ageHours, Map<String, String> config) {
        long savedMs = System.currentTimeMillis() - ageHours * HOUR_MS;
        ExpiredRecords.Search search = (range, hasExpired) -> new ExpiredRecords.Expiry(
                LongStream.range(0, range.offsets())
                        .filter(hours -> hasExpired.test(savedMs - hours * HOUR_MS - HOUR_MS / 2))
                        .count(),
                range.offsets());
        new ExpiredRecords(false, new TransferWarnings(new SilentListener()))
                .check(saved, savedMs, config, search.sparingJobs(saved, CONFIGS));
    }

    @Test
    void acceptsWhatTheOriginalWouldHaveDeletedSinceARecentBackup() {
        assertThatCode(() -> check(SAVED, 30, Map.of())).doesNotThrowAnyException();
    }

    @Test
    void refusesToDeleteTheJobsOfAGroupWithoutADeadLetterTopic() {
        assertThatThrownBy(() -> check(readBy("plain", 105), 30, Map.of()))
                .hasMessageContaining("30 of 168 in week (with jobs that a share group has not finished)");
    }

    @Test
    void acceptsQueuesAndShareGroupsThatAreCurrentOrForgotten() {
        for (ClusterSnapshot saved : List.of(readBy("queue", 105), readBy("plain", 260), readBy("plain", 5))) {
            assertThatCode(() -> check(saved, 30, Map.of())).doesNotThrowAnyException();
        }
    }

    @Test
    void saysThatJobsWithADeadLetterStay() {
        assertThatThrownBy(() -> check(readBy("queue", 110), 72, Map.of()))
                .hasMessageContaining("up to 10 of 168 in week (jobs with a recent dead letter stay)");
    }

    @Test
    void selectsTheDeadLetterTopicUnlessItIsExcludedOrInTheTarget() {
        ClusterSnapshot saved = readBy("queue", 110);
        var jobs = new TopicSelection(List.of("week"), List.of());
        var excluding = new TopicSelection(List.of("week"), List.of("h*"));

        assertThat(saved.only(jobs, CONFIGS, Set.of()).topicNames()).containsOnly("week", "hour");
        assertThat(saved.only(excluding, CONFIGS, Set.of()).topicNames()).containsOnly("week");
        assertThat(saved.only(jobs, CONFIGS, Set.of(Uuid.ONE_UUID)).topicNames())
                .containsOnly("week");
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
