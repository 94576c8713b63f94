package io.millrace.cli.apply.file;

import io.millrace.cli.apply.plan.ActualState;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.Amounts;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Turns the state of a cluster into a file that {@link DesiredFiles} reads. The same state always gives the same text. */
public final class ExportDocument {
    private static final int NAMED_MAX = 10;

    /** The replicas of a new topic, if the cluster has enough brokers and no default of its own. */
    private static final int DEFAULT_REPLICAS = 3;

    private ExportDocument() {}

    public static Map<String, Object> of(ActualState state) {
        Resources all = state.resources();
        Map<String, Object> document = new LinkedHashMap<>();
        if (!state.gaps().isEmpty()) {
            document.put("incomplete", state.gaps());
        }
        state.traits().name().ifPresent(name -> document.put("cluster", name));
        int usualReplicas = usualReplicas(state);
        for (Section section : Section.values()) {
            Object entries = switch (section) {
                case TOPICS -> each(all.topics(), (_, topic) -> TopicEntries.write(topic, usualReplicas));
                case QUEUES -> each(all.queues(), TopicEntries::write);
                case ACLS -> AclEntries.write(all.acls());
                case USERS -> each(all.users(), (_, _) -> Map.of());
                case USER_GROUPS -> each(all.userGroups(), (_, members) -> new TreeSet<>(members));
                case QUOTAS -> QuotaEntries.write(all.quotasIn(section));
                case LIMITS -> LimitEntries.write(TeamLimits.all(all.quotas()));
                case SCHEMAS -> SubjectEntries.write(all.subjects());
                case CONNECTORS, TABLES ->
                    ConnectorEntries.write(
                            section, all.connectors(), state.traits().workers());
            };
            if (!entries.equals(Map.of()) && !entries.equals(List.of())) {
                document.put(section.field(), entries);
            }
        }
        return document;
    }

    /** The replicas of a new topic. It is an estimate if the user may not read the default. Topics also show the brokers that are down. */
    private static int usualReplicas(ActualState state) {
        String configured = state.traits().brokerConfig().get(BrokerConfigs.DEFAULT_REPLICATION_FACTOR);
        if (configured != null) {
            return Integer.parseInt(configured.strip());
        }
        int brokers = state.resources().topics().values().stream()
                .mapToInt(TopicSpec::replicas)
                .reduce(state.traits().brokers(), Math::max);
        return Math.min(DEFAULT_REPLICAS, brokers);
    }

    private static <V> Map<String, Object> each(Map<String, V> resources, BiFunction<String, V, Object> write) {
        Map<String, Object> entries = new LinkedHashMap<>();
        resources.forEach((name, resource) -> entries.put(name, write.apply(name, resource)));
        return entries;
    }

    /** Names what an export leaves out without being incomplete. Workers and an external registry can run beside any cluster. */
    public static List<String> omissions(ActualState state) {
        List<String> omissions = new ArrayList<>();
        if (!state.foreignTopics().isEmpty()) {
            omissions.add("Without the topics whose names suggest that applications create them for themselves: "
                    + Amounts.firstOf(state.foreignTopics(), NAMED_MAX));
        }
        if (!state.traits().brokerConfig().containsKey(BrokerConfigs.DEFAULT_REPLICATION_FACTOR)
                && !state.resources().topics().isEmpty()) {
            omissions.add("Without replicationFactor where it is " + usualReplicas(state)
                    + ". That is assumed to be the cluster's default, which you may not read.");
        }
        List<String> withAttachments = state.resources().subjects().entrySet().stream()
                .filter(subject -> subject.getValue().versions().stream()
                        .anyMatch(version -> !version.attachments().isEmpty()))
                .map(subject -> UntrustedText.oneLine(subject.getKey()))
                .toList();
        if (!withAttachments.isEmpty()) {
            omissions.add(
                    "Without the rules and metadata of schemas, so apply does not register the versions with 'omitted' in: "
                            + Amounts.firstOf(withAttachments, NAMED_MAX));
        }
        for (Section section : List.of(Section.SCHEMAS, Section.CONNECTORS)) {
            String reason = state.traits().unsupported().get(section);
            if (reason != null) {
                omissions.add("Without " + section.field() + ". " + reason);
            }
        }
        return omissions;
    }

    public static String yaml(ActualState state) {
        return omissions(state).stream().map(text -> "# " + text + '\n').collect(Collectors.joining())
                + YamlText.of(of(state));
    }
}
