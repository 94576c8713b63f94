package io.millrace.insight.verdict;

import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.insight.verdict.Diagnosis.Mention;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/** A setting or state in which a topic deletes jobs or dead letters that a share group still needs. */
public record QueueRetention(String group, Level level, String finding, String action) {
    private static final int FINDINGS_MAX = 10;

    /** A topic with its effective configuration, which is empty if it cannot be read. */
    public record TopicLimits(String name, Map<String, String> config) {
        private boolean has(String policy) {
            return config.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains(policy);
        }

        private long limit(String key) {
            long value = Long.parseLong(config.getOrDefault(key, "-1").strip());
            return value >= 0 && has(TopicConfig.CLEANUP_POLICY_DELETE) ? value : Long.MAX_VALUE;
        }

        /** {@code Long.MAX_VALUE} if records do not expire. */
        public long keptMs() {
            return limit(TopicConfig.RETENTION_MS_CONFIG);
        }

        /** The {@code retention.ms} with which another topic keeps records as long as this one. */
        public String equalRetention() {
            return keptMs() == Long.MAX_VALUE ? "-1" : Long.toString(keptMs());
        }

        private String setting(String assignment) {
            return "millrace config set --topic " + name + ' ' + assignment;
        }
    }

    /** Checks a topic of jobs. A group without a dead-letter topic drops records anyway, so some findings are only hints for it. */
    public static List<QueueRetention> ofJobs(
            String group, Map<String, String> groupConfig, TopicLimits jobs, long oldestMs) {
        List<QueueRetention> found = new ArrayList<>();
        long waitMs = ShareGroupSettings.totalWaitMs(groupConfig);
        boolean isQueue = !letterTopic(groupConfig).isEmpty();
        long keptMs = jobs.keptMs();
        String keepLonger = "Keep it longer: " + jobs.setting("retention.ms=" + (Math.max(waitMs, oldestMs) + keptMs));
        boolean outlastsTopic = waitMs > 0 && keptMs <= waitMs;
        if (isQueue && oldestMs > keptMs) {
            found.add(new QueueRetention(
                    group,
                    Level.WARNING,
                    "A job of group " + group + " has waited " + oldestMs + " ms, and keeps topic " + jobs.name()
                            + " from deleting records after " + keptMs
                            + " ms. The topic grows until the job is finished.",
                    keepLonger + " (if the queue is abandoned: millrace group delete " + UntrustedText.shellWord(group)
                            + ')'));
        } else if (!isQueue && (outlastsTopic || oldestMs > keptMs / 2)) {
            found.add(new QueueRetention(
                    group,
                    Level.WARNING,
                    "A job of group " + group + (outlastsTopic ? " can wait " + waitMs : " has waited " + oldestMs)
                            + " ms, but topic " + jobs.name() + " deletes it after " + keptMs
                            + " ms, without a dead letter. Only a job that an HTTP worker has given up stays, with all later records.",
                    keepLonger));
        }
        Level level = isQueue ? Level.WARNING : Level.HINT;
        found.addAll(ofOtherLimits(group, level, jobs, "unfinished jobs"));
        return found;
    }

    /** Checks the dead-letter topic. A redrive finds a record only by its letter. */
    public static List<QueueRetention> ofLetters(String group, TopicLimits letters, List<TopicLimits> jobs) {
        List<QueueRetention> found = new ArrayList<>(ofOtherLimits(group, Level.WARNING, letters, "dead letters"));
        jobs.stream()
                .filter(topic -> !topic.config().isEmpty() && topic.keptMs() > letters.keptMs())
                .max(Comparator.comparingLong(TopicLimits::keptMs))
                .ifPresent(longest -> found.add(new QueueRetention(
                        group,
                        Level.WARNING,
                        "The dead letters of group " + group + " expire after " + letters.keptMs()
                                + " ms, before their jobs in topic " + longest.name()
                                + ". A redrive does not return those jobs.",
                        "Keep them as long: " + letters.setting("retention.ms=" + longest.equalRetention()))));
        return found;
    }

    private static List<QueueRetention> ofOtherLimits(String group, Level level, TopicLimits topic, String contents) {
        List<QueueRetention> found = new ArrayList<>();
        String loss = "Topic " + topic.name() + " deletes " + contents + " of group " + group;
        if (topic.has(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            found.add(new QueueRetention(
                    group,
                    level,
                    loss + " when a later record has their key.",
                    "If each of them counts, end the compaction: " + topic.setting("cleanup.policy=delete")));
        }
        long bytes = topic.limit(TopicConfig.RETENTION_BYTES_CONFIG);
        if (bytes != Long.MAX_VALUE) {
            found.add(new QueueRetention(
                    group,
                    level,
                    loss + " when a partition exceeds " + bytes + " bytes.",
                    "If the disks have room, raise the limit. Unless the topic's prefix has a range for it, you can remove it: "
                            + topic.setting("retention.bytes=-1")));
        }
        return found;
    }

    private static String letterTopic(Map<String, String> groupConfig) {
        return groupConfig.getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "");
    }

    /**
     * Runs as a {@link Diagnosis.Check}.
     *
     * @param oldestMs the age of the oldest unfinished record, by share group and topic
     */
    static String check(Diagnosis diagnosis, ClusterFacts facts, Map<String, Map<String, Long>> oldestMs) {
        var groups = new TreeMap<>(configs(diagnosis, facts, ConfigResource.Type.GROUP, oldestMs.keySet()));
        Set<String> letterTopics =
                groups.values().stream().map(QueueRetention::letterTopic).collect(Collectors.toSet());
        Set<String> names = new TreeSet<>();
        groups.keySet()
                .forEach(group ->
                        names.addAll(oldestMs.getOrDefault(group, Map.of()).keySet()));
        letterTopics.stream().filter(Topic::isValid).forEach(names::add);
        var topics = configs(diagnosis, facts, ConfigResource.Type.TOPIC, names);
        Function<String, TopicLimits> limits = name -> new TopicLimits(name, topics.getOrDefault(name, Map.of()));

        List<QueueRetention> found = new ArrayList<>();
        groups.forEach((group, config) -> {
            Map<String, Long> ages = new TreeMap<>(oldestMs.getOrDefault(group, Map.of()));
            ages.forEach((topic, ageMs) -> found.addAll(ofJobs(group, config, limits.apply(topic), ageMs)));
            found.addAll(ofLetters(
                    group,
                    limits.apply(letterTopic(config)),
                    ages.keySet().stream().map(limits).toList()));
        });
        report(diagnosis, found);
        diagnosis.addForGroups(
                Level.HINT,
                "Share groups whose Kafka clients skip the records that a new partition gets before they read it",
                groups.entrySet().stream()
                        .filter(each ->
                                "latest".equalsIgnoreCase(each.getValue().get("share.auto.offset.reset")))
                        .map(Map.Entry::getKey),
                "Let them start at the oldest record: millrace config set --group GROUP share.auto.offset.reset=earliest");
        return names.isEmpty()
                ? ""
                : "The topics of queues keep jobs while they wait, and dead letters as long as their jobs.";
    }

    private static void report(Diagnosis diagnosis, List<QueueRetention> all) {
        for (Level level : List.of(Level.WARNING, Level.HINT)) {
            List<QueueRetention> found =
                    all.stream().filter(each -> each.level() == level).toList();
            found.stream()
                    .limit(FINDINGS_MAX)
                    .forEach(each -> diagnosis.add(
                            level, each.finding(), each.action(), List.of(Mention.ofGroup(each.group()))));
            diagnosis.addForGroups(
                    level,
                    "Further groups whose jobs or dead letters can be deleted too early",
                    found.stream().skip(FINDINGS_MAX).map(QueueRetention::group).distinct(),
                    "'millrace doctor --group GROUP' has the details.");
        }
    }

    private static Map<String, Map<String, String>> configs(
            Diagnosis diagnosis, ClusterFacts facts, ConfigResource.Type type, Set<String> names) {
        Map<String, Map<String, String>> configs = names.isEmpty() ? Map.of() : facts.configs(type, names);
        diagnosis.addForAny(
                Level.SKIPPED,
                (type == ConfigResource.Type.GROUP ? "Share groups" : "Topics") + " whose configuration cannot be read",
                names.stream().filter(name -> !configs.containsKey(name)),
                type == ConfigResource.Type.GROUP
                        ? "It needs the operation DESCRIBE_CONFIGS."
                        : "They must exist, and it needs the operation DESCRIBE_CONFIGS.");
        return configs;
    }
}
