package io.millrace.cli.apply.plan;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema.Attachment;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The resources in files, or those in a cluster. Their reader fills the collections.
 *
 * @param users their passwords. A file may have none, and a cluster has that of the files if it matches
 * @param userGroups the members of each group
 * @param quotas also the limits of prefixes, which a cluster stores as quotas
 */
public record Resources(
        SortedMap<String, TopicSpec> topics,
        SortedMap<String, QueueSpec> queues,
        Set<AclBinding> acls,
        SortedMap<String, Optional<Password>> users,
        SortedMap<String, Set<String>> userGroups,
        Map<ClientQuotaEntity, Map<String, Double>> quotas,
        SortedMap<String, SubjectSpec> subjects,
        SortedMap<String, ConnectorSpec> connectors) {
    /** A number that a file leaves to the cluster. */
    public static final int UNSET = 0;

    public Resources() {
        this(
                new TreeMap<>(),
                new TreeMap<>(),
                new HashSet<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new HashMap<>(),
                new TreeMap<>(),
                new TreeMap<>());
    }

    /** Returns the entries of the section of quotas, or of that of limits. */
    public Map<ClientQuotaEntity, Map<String, Double>> quotasIn(Section section) {
        return quotas.entrySet().stream()
                .filter(entry -> ResourceId.of(entry.getKey()).section() == section)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** @param config the topic's own settings */
    public record TopicSpec(int partitions, int replicas, Map<String, String> config) {}

    /**
     * @param topics those of the jobs. Absent if a file leaves them out, or the user may not see them
     * @param config the group's own settings
     */
    public record QueueSpec(Optional<List<String>> topics, Map<String, String> config) {
        public Stream<String> knownTopics() {
            return topics.stream().flatMap(List::stream);
        }

        public Optional<String> deadLetters() {
            return Optional.ofNullable(config.get(GroupConfigs.DEAD_LETTER_TOPIC));
        }
    }

    /**
     * @param versions oldest first. In a cluster, a version is there once more for each other spelling that a file has for it
     * @param lastNumber the highest version in a cluster, which may be a deleted one
     */
    public record SubjectSpec(
            Optional<CompatibilityLevel> compatibility, List<SchemaVersion> versions, int lastNumber) {
        static final SubjectSpec MISSING = new SubjectSpec(Optional.empty(), List.of(), 0);

        /** The subjects that its versions refer to. */
        public Stream<String> referenced() {
            return versions.stream()
                    .flatMap(version -> version.source().references().stream())
                    .map(SchemaReference::subject)
                    .distinct();
        }
    }

    /**
     * @param number in a file, the label that references use, or {@link #UNSET}
     * @param attachments those that the version has in a cluster. A file has only their names
     */
    public record SchemaVersion(int number, SchemaSource source, Set<Attachment> attachments) {
        public SchemaVersion(int number, SchemaSource source) {
            this(number, source, Set.of());
        }
    }

    /** @param config without the name */
    public record ConnectorSpec(Optional<String> workers, Map<String, String> config) {
        /** Returns a test for the topics that the configuration names, or matches with {@code topics.regex}. */
        public Predicate<String> topics() {
            Stream<String> named = config.entrySet().stream()
                    .filter(setting -> setting.getKey().matches("(.*\\.)?topics?(\\.name)?|into|dead\\.letters"))
                    .flatMap(setting -> Stream.of(setting.getValue().split(",", -1)));
            Stream<String> ofQuery = Stream.ofNullable(config.get(SubmittedQuery.GROUP))
                    .filter(_ -> SubmittedQuery.isQuery(config))
                    .map(group -> TeamLimits.DEAD_LETTERS + group);
            Stream<String> ofTable = SubmittedTable.isTable(config)
                    ? Stream.of(
                            config.getOrDefault(SubmittedTable.TABLE, ""),
                            TeamLimits.DEAD_LETTERS + SubmittedTable.group(config))
                    : Stream.empty();
            Set<String> names = Stream.of(named, ofQuery, ofTable)
                    .flatMap(each -> each)
                    .map(String::strip)
                    .collect(Collectors.toSet());
            try {
                return Pattern.compile(config.getOrDefault("topics.regex", "").strip())
                        .asMatchPredicate()
                        .or(names::contains);
            } catch (PatternSyntaxException invalid) {
                return names
                        ::contains; // the workers refuse the connector, which stops the run before it deletes a topic
            }
        }
    }
}
