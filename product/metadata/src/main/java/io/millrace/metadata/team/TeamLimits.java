package io.millrace.metadata.team;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/**
 * The limits for all topics, groups, transactional ids and subjects whose names start with one prefix. They are stored as the client
 * quotas of an entity of the type {@link #ENTITY_TYPE}, so that backups and standbys have them too (decision 0079).
 */
public record TeamLimits(String prefix, SortedMap<String, Long> values) {
    public static final String ENTITY_TYPE = "prefix";
    public static final int PREFIXES_MAX = 1_000;

    public static final String PARTITIONS = "partitions";
    public static final String STORED_BYTES = "stored.bytes";
    public static final String GROUPS = "groups";
    public static final String TRANSACTIONAL_IDS = "transactional.ids";
    public static final String SUBJECTS = "subjects";

    /** The share of each memory budget for groups, transactional ids and schemas. */
    public static final String MEMORY_PERCENT = "memory.percent";

    /** The limits that are no ranges. */
    public static final List<String> AMOUNTS =
            List.of(PARTITIONS, STORED_BYTES, GROUPS, TRANSACTIONAL_IDS, SUBJECTS, MEMORY_PERCENT);

    /** A range has the keys {@code min.SETTING} and {@code max.SETTING}, for this or for a topic's setting. */
    public static final String REPLICATION_FACTOR = "replication.factor";

    /** An owner also gets the topics and subjects whose names have this before its prefix. */
    public static final String DEAD_LETTERS = "dlq.";

    private static final String MIN = "min.";
    private static final String MAX = "max.";
    private static final int DEFAULT_MEMORY_PERCENT = 50;

    private static final int SETTINGS_LENGTH_MAX = 4_096;
    private static final int SETTINGS_LENGTH_PER_PARTITION = 200;

    /** That of a topic's name. */
    private static final int PREFIX_LENGTH_MAX = 249;

    /** Quotas are doubles, which have all whole numbers up to this one. */
    private static final long VALUE_MAX = 1L << 53;

    public static ClientQuotaEntity entity(String prefix) {
        return new ClientQuotaEntity(Map.of(ENTITY_TYPE, prefix));
    }

    public static boolean isPrefix(ClientQuotaEntity entity) {
        return entity.entries().containsKey(ENTITY_TYPE);
    }

    public static TeamLimits of(String prefix, Map<String, Double> quotas) {
        SortedMap<String, Long> values = new TreeMap<>();
        quotas.forEach((key, value) -> values.put(key, value.longValue()));
        return new TeamLimits(prefix, values);
    }

    /** Returns the limits among these quotas, in the order of their prefixes. */
    public static List<TeamLimits> all(Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas) {
        return quotas.entrySet().stream()
                .filter(each -> isPrefix(each.getKey()))
                .map(each -> of(Objects.requireNonNull(each.getKey().entries().get(ENTITY_TYPE)), each.getValue()))
                .sorted(Comparator.comparing(TeamLimits::prefix))
                .toList();
    }

    /** A standby has to take whatever its primary has, also if that is older than a limit. */
    public static boolean areEnforced(ClusterImage image) {
        return !ReadOnly.followsAnotherCluster(image);
    }

    /** Returns the limits that hold for a group or transactional id: those of each of its prefixes. Internal topics have none. */
    public static List<TeamLimits> forName(ClusterImage image, String name) {
        var quotas = image.access().quotas();
        if (quotas.isEmpty() || !areEnforced(image) || InternalTopics.isReserved(name)) {
            return List.of();
        }
        List<TeamLimits> limits = new ArrayList<>();
        for (int length = 1; length <= Math.min(name.length(), PREFIX_LENGTH_MAX); length++) {
            String prefix = name.substring(0, length);
            Map<String, Double> values = quotas.get(entity(prefix));
            if (values != null) {
                limits.add(of(prefix, values));
            }
        }
        return limits;
    }

    /** Returns the limits that hold for a topic or subject. One for dead letters also has those of the rest of its name. */
    public static List<TeamLimits> forTopic(ClusterImage image, String name) {
        List<TeamLimits> own = forName(image, name);
        return name.startsWith(DEAD_LETTERS)
                ? Stream.concat(own.stream(), forName(image, name.substring(DEAD_LETTERS.length())).stream())
                        .distinct()
                        .toList()
                : own;
    }

    /** Returns the reason why this is no prefix. */
    public static Optional<String> prefixError(@Nullable String prefix) {
        if (prefix == null || prefix.isEmpty() || prefix.length() > PREFIX_LENGTH_MAX) {
            return Optional.of("Limits need a prefix of 1 to " + PREFIX_LENGTH_MAX + " characters.");
        }
        return prefix.contains("*")
                ? Optional.of("The prefix '" + prefix + "' is no pattern. Leave out the '*'.")
                : Optional.empty();
    }

    /** Returns the reason why no limit has this key. */
    public static Optional<String> keyError(String key) {
        if (AMOUNTS.contains(key) || setting(key).filter(TeamLimits::hasRange).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                hasRange(key)
                        ? key + " is a setting of topics. Its range has the limits " + MIN + key + " and " + MAX + key
                                + '.'
                        : "There is no limit " + key + ". Use " + String.join(", ", AMOUNTS)
                                + ", or min.NAME and max.NAME for " + REPLICATION_FACTOR
                                + " and for a topic's setting that is a whole number.");
    }

    /** Returns the reason why this is no limit, or why it cannot have this value. */
    public static Optional<String> error(String key, double value) {
        long max = key.equals(MEMORY_PERCENT) ? 100 : VALUE_MAX;
        return keyError(key)
                .or(() -> value >= 0 && value <= max && value == Math.rint(value)
                        ? Optional.empty()
                        : Optional.of("The limit " + key + " must be a whole number from 0 to " + max + ", but is "
                                + value + ". To have no limit, remove it."));
    }

    /** Returns the setting whose range has this key. */
    public static Optional<String> setting(String key) {
        return key.startsWith(MIN) || key.startsWith(MAX) ? Optional.of(key.substring(MIN.length())) : Optional.empty();
    }

    private static boolean hasRange(String setting) {
        return setting.equals(REPLICATION_FACTOR)
                || TopicConfigs.find(setting)
                        .filter(key -> key.type() == ConfigDef.Type.INT || key.type() == ConfigDef.Type.LONG)
                        .isPresent();
    }

    /** Returns the settings that have a range. */
    public List<String> settings() {
        return values.keySet().stream()
                .flatMap(key -> setting(key).stream())
                .distinct()
                .toList();
    }

    /** Returns {@code Long.MAX_VALUE} if there is no such limit. */
    public long limit(String key) {
        return values.getOrDefault(key, Long.MAX_VALUE);
    }

    public boolean has(String key) {
        return values.containsKey(key);
    }

    /**
     * Returns the share of a memory budget. One group or subject can have any size, so a limit of their number implies a share.
     *
     * @param key the limit of the names in that budget
     */
    public long memoryPercent(String key) {
        return values.getOrDefault(MEMORY_PERCENT, has(key) ? DEFAULT_MEMORY_PERCENT : 100L);
    }

    /**
     * Whether a team may have this much of a memory budget. Without {@link #MEMORY_PERCENT} it gets no more than stays free, so that several teams
     * together leave room for the others.
     *
     * @param key the limit of the names in that budget
     * @param usedBytes by all, including the team
     */
    public boolean allowsMemory(String key, long ownBytes, long usedBytes, long budgetBytes) {
        long percent = memoryPercent(key);
        return percent >= 100
                || (ownBytes <= budgetBytes / 100 * percent
                        && (has(MEMORY_PERCENT) || ownBytes <= budgetBytes - usedBytes));
    }

    /** Returns the smallest share of any budget. */
    public long memoryPercent() {
        return Stream.of(GROUPS, TRANSACTIONAL_IDS, SUBJECTS)
                .mapToLong(this::memoryPercent)
                .min()
                .orElseThrow();
    }

    /** Returns the reason why no value fits one of the ranges. */
    public Optional<String> emptyRange() {
        return settings().stream()
                .filter(setting -> min(setting) > limit(MAX + setting))
                .findFirst()
                .map(setting -> "The prefix '" + prefix + "' would have " + MIN + setting + '=' + min(setting)
                        + ", which is above " + MAX + setting + '=' + limit(MAX + setting) + '.');
    }

    private long min(String setting) {
        return values.getOrDefault(MIN + setting, Long.MIN_VALUE);
    }

    /** Returns the key of the limit that a value violates. */
    public Optional<String> violated(String setting, long value) {
        if (value < min(setting)) {
            return Optional.of(MIN + setting);
        }
        return value > limit(MAX + setting) ? Optional.of(MAX + setting) : Optional.empty();
    }

    /** Returns the reason why a topic cannot have this replication factor. */
    public static Optional<String> replicationFactorRefusal(ClusterImage image, String topic, int factor) {
        return forTopic(image, topic).stream()
                .flatMap(team -> team.replicationFactorRefusal(topic, factor).stream())
                .findFirst();
    }

    public Optional<String> replicationFactorRefusal(String topic, int factor) {
        return violated(REPLICATION_FACTOR, factor)
                .map(key -> refusal(
                        key,
                        "the topic " + topic + " would have the replication factor " + factor,
                        "Choose another one"));
    }

    /**
     * Returns the reason why the settings of a topic or group are too long. Otherwise a few of them could fill the metadata.
     *
     * @param key the limit of such names
     * @param partitions of the topic, each of which lists of throttled replicas can name
     */
    public Optional<String> settingsRefusal(String key, Map<String, String> settings, int partitions) {
        long max = SETTINGS_LENGTH_MAX + (long) SETTINGS_LENGTH_PER_PARTITION * partitions;
        return has(key) && settings.values().stream().mapToLong(String::length).sum() > max
                ? Optional.of(
                        refusal(key, "then these settings may have " + max + " characters at most", "Shorten them"))
                : Optional.empty();
    }

    /** Counts the partitions of the topics with the prefix. */
    public long partitions(ClusterImage image) {
        return image.topics().values().stream()
                .filter(topic -> covers(topic.name()))
                .mapToLong(topic -> topic.partitions().size())
                .sum();
    }

    /** Whether these limits hold for a topic or subject. */
    public boolean covers(String name) {
        boolean isForDeadLetters = name.startsWith(DEAD_LETTERS) && name.startsWith(prefix, DEAD_LETTERS.length());
        return (name.startsWith(prefix) || isForDeadLetters) && !InternalTopics.isReserved(name);
    }

    /** Returns the starts of the names that {@link #covers} accepts. No name has two of them. */
    public Stream<String> starts() {
        String forDeadLetters = DEAD_LETTERS + prefix;
        return forDeadLetters.startsWith(prefix) ? Stream.of(prefix) : Stream.of(prefix, forDeadLetters);
    }

    /**
     * Returns the message of a refusal.
     *
     * @param use continues the sentence after "and"
     * @param remedy what the team can do itself
     */
    public String refusal(String key, String use, String remedy) {
        long value = key.equals(MEMORY_PERCENT) ? memoryPercent() : limit(key);
        String implied = key.equals(MEMORY_PERCENT) && !has(key) ? ", but at most as much as stays free" : "";
        return "The prefix '" + prefix + "' has the limit " + key + '=' + value + implied + ", and " + use + ". "
                + remedy
                + ", or ask an administrator to change the limit with 'millrace quota set --prefix PREFIX LIMIT=VALUE'.";
    }
}
