package io.millrace.migration.cluster;

import io.millrace.migration.MigrationException;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TimeRetention;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Checks before a restore what retention is going to delete of it. Restored records keep their timestamps. Some may go without
 * the user's consent. A recent backup replaces a lost cluster, so it may lose the records that this cluster would have deleted by now. An
 * older one is restored for its old records, so it may lose only those that had expired when it was saved. Neither may lose all records,
 * nor the jobs of a share group.
 *
 * @param accepted whether the user has accepted any such loss
 */
public record ExpiredRecords(boolean accepted, TransferWarnings warnings) {
    private static final int NAMED_MAX = 20;

    /** Covers the last nightly backup, also if the restore takes place a day after the loss. */
    private static final Duration RECENT = Duration.ofDays(2);

    /** Finds the records at the start of a partition that retention deletes. */
    @FunctionalInterface
    public interface Search {
        Expiry in(PartitionRange range, LongPredicate hasExpired);

        /**
         * Returns a search that leaves out the unfinished jobs of queues, as retention does.
         *
         * @param configs has the dynamic configuration of the groups
         */
        default Search sparingJobs(ClusterSnapshot snapshot, Map<ConfigResource, Map<String, String>> configs) {
            Set<String> withRecords = snapshot.ranges().stream()
                    .filter(range -> range.offsets() > 0)
                    .map(range -> range.partition().topic())
                    .collect(Collectors.toSet());
            List<GroupPositions> readers =
                    snapshot.groups().stream().filter(GroupPositions::share).toList();
            return (range, hasExpired) -> {
                Expiry plain = in(range, hasExpired);
                long expired = plain.expired();
                long firstUnheld = Long.MAX_VALUE;
                boolean hasLetters = false;
                for (GroupPositions group : readers) {
                    var start = group.offsets().get(range.partition());
                    if (start == null) {
                        continue;
                    }
                    long finished = plain.all() - (range.end() - start.offset());
                    Optional<String> letters = group.letterTopic(configs);
                    if (letters.isEmpty() && finished >= 0) {
                        firstUnheld = Math.min(firstUnheld, finished);
                    } else if (!letters.orElse("").isEmpty()) {
                        expired = Math.clamp(finished, 0, expired);
                        hasLetters |= withRecords.contains(letters.orElseThrow());
                    }
                }
                return new Expiry(expired, plain.all(), hasLetters && expired > 0, firstUnheld < expired);
            };
        }
    }

    /**
     * Counts the offsets of a partition: all of them, and those before the first record that stays.
     *
     * @param isUpperBound whether dead letters may keep some of the expired records
     * @param losesJobs whether a share group without a dead-letter topic continues at an expired record. The original may have held it
     *     as a given-up job, which a copy cannot know
     */
    public record Expiry(long expired, long all, boolean isUpperBound, boolean losesJobs) {
        public Expiry(long expired, long all) {
            this(expired, all, false, false);
        }

        Expiry plus(Expiry other) {
            return new Expiry(
                    expired + other.expired,
                    all + other.all,
                    isUpperBound || other.isUpperBound,
                    losesJobs || other.losesJobs);
        }
    }

    /** Reads up to the first batch that stays. Markers do not count, because they have the time of their broker. */
    public static Expiry read(BatchSource source, PartitionRange range, LongPredicate hasExpired) {
        boolean found = false;
        for (PartitionRange rest = range; rest.offsets() > 0; ) {
            List<ByteBuffer> batches = source.read(rest);
            for (ByteBuffer batch : batches) {
                if (RecordBatchFormat.recordCount(batch, 0) > 0 && !RecordBatchFormat.isControl(batch, 0)) {
                    if (!hasExpired.test(RecordBatchFormat.maxTimestamp(batch, 0))) {
                        return new Expiry(found ? RawBatches.baseOffset(batch) - range.start() : 0, range.offsets());
                    }
                    found = true;
                }
            }
            rest = rest.from(batches.isEmpty() ? rest.end() : RawBatches.endOffset(batches.getLast()));
        }
        return new Expiry(found ? range.offsets() : 0, range.offsets());
    }

    /**
     * @param savedMs the time of the backup or point; 0 if it is not known
     * @param topicConfig replaces the saved configuration of each topic
     * @throws MigrationException if the loss needs the user's consent
     */
    public void check(ClusterSnapshot saved, long savedMs, Map<String, String> topicConfig, Search search) {
        long nowMs = System.currentTimeMillis();
        Map<String, Expiry> topics = expired(saved.withTopicConfig(topicConfig), search, nowMs);
        Map<String, Expiry> lost = new TreeMap<>(topics);
        if (!leavesNothing(saved, topics)) {
            long expectedAtMs = nowMs - savedMs <= RECENT.toMillis() ? nowMs : savedMs;
            expired(saved.only(topics.keySet()), search, expectedAtMs)
                    .forEach((topic, expected) -> lost.computeIfPresent(
                            topic, (_, now) -> now.losesJobs() || now.expired() > expected.expired() ? now : null));
        }
        if (!accepted && !lost.isEmpty()) {
            throw new MigrationException(
                    "Within minutes, the broker would delete the restored records that are older than their topic's retention.ms: "
                            + describe(lost)
                            + ". Nothing was changed. To restore anyway, run the same command with --allow-expired."
                            + " To keep these records, run it with --config retention.ms=-1, which applies to all restored topics.");
        }
        if (!topics.isEmpty()) {
            warnings.add("The broker deletes the restored records that are older than their topic's retention.ms: "
                    + describe(topics) + '.');
        }
    }

    private static boolean leavesNothing(ClusterSnapshot saved, Map<String, Expiry> expired) {
        return expired.values().stream().allMatch(topic -> topic.expired() == topic.all())
                && saved.without(expired.keySet()).ranges().stream().allMatch(range -> range.offsets() == 0);
    }

    /** Returns the topics that have expired records at a time. */
    private static Map<String, Expiry> expired(ClusterSnapshot snapshot, Search search, long atMs) {
        Map<String, TimeRetention> retentions =
                snapshot.topics().stream().collect(Collectors.toMap(TopicDefinition::name, TopicDefinition::retention));
        Map<String, Expiry> topics = new TreeMap<>();
        for (PartitionRange range : snapshot.ranges()) {
            TimeRetention retention =
                    Objects.requireNonNull(retentions.get(range.partition().topic()));
            if (retention.retentionMs() >= 0) {
                topics.merge(
                        range.partition().topic(),
                        search.in(range, timeMs -> retention.hasExpired(timeMs, atMs)),
                        Expiry::plus);
            }
        }
        topics.values().removeIf(topic -> topic.expired() == 0);
        return topics;
    }

    private static String describe(Map<String, Expiry> topics) {
        return topics.entrySet().stream()
                .limit(NAMED_MAX)
                .map(topic -> String.format(
                        Locale.ROOT,
                        "%s%,d of %,d in %s%s%s",
                        topic.getValue().isUpperBound() ? "up to " : "",
                        topic.getValue().expired(),
                        topic.getValue().all(),
                        topic.getKey(),
                        topic.getValue().isUpperBound() ? " (jobs with a recent dead letter stay)" : "",
                        topic.getValue().losesJobs() ? " (with jobs that a share group has not finished)" : ""))
                .collect(Collectors.joining(
                        ", ",
                        "",
                        topics.size() > NAMED_MAX ? ", and " + (topics.size() - NAMED_MAX) + " more topics" : ""));
    }
}
