package io.millrace.cli.group;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.StandbyRefusals;
import io.millrace.cli.command.TimeOption;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.quota.PrefixLimits;
import io.millrace.cli.report.AdminFacts;
import io.millrace.client.ResourceReader;
import io.millrace.client.ResourceWriter;
import io.millrace.insight.verdict.QueueRetention;
import io.millrace.insight.verdict.QueueRetention.TopicLimits;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.GroupConfigs.Queues;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.UntrustedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace queue create}. */
@Command(
        name = "create",
        header = "Set up a share group with back-off and a dead-letter topic.",
        description = """
    The group reads committed records from the beginning. If it has settings already,
    only the given options change them. A TIME is 0, 500ms, 30s, 15m, 2h or 7d.\
    """,
        footer = """
    Examples:
      millrace queue create workers --topic orders
      millrace queue create mails --topic outbox --attempts 5 --order key
      millrace queue create videos --topic uploads --lock 20m\
    """)
final class QueueCreateCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "Id of the share group.")
    String group = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Topic of the jobs; required for a new queue. A missing one is created.")
    @Nullable
    String topic;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            description = "Deliveries before a record is given up. Default: 10.")
    @Nullable
    String attempts;

    @Option(
            names = "--backoff",
            paramLabel = "TIME",
            description = "Wait after the first failure; it doubles. Default: 1s.")
    @Nullable
    String backoff;

    @Option(names = "--max-backoff", paramLabel = "TIME", description = "Longest wait between attempts. Default: 15m.")
    @Nullable
    String backoffMax;

    @Option(names = "--lock", paramLabel = "TIME", description = "Time for one attempt, 15s to 1h. Default: 30s.")
    @Nullable
    String lock;

    @Option(names = "--delay", paramLabel = "TIME", description = "Wait before the first delivery. Default: 0.")
    @Nullable
    String delay;

    @Option(
            names = "--order",
            paramLabel = "ORDER",
            description = "none (default), or key: one record of a key at a time.")
    @Nullable
    String order;

    @Option(names = "--dead-letters", paramLabel = "TOPIC", description = "The dead-letter topic. Default: dlq.GROUP.")
    @Nullable
    String deadLetters;

    @Option(
            names = "--allow-loss",
            description =
                    "Accept topics whose settings can delete unfinished jobs or dead letters, and a new queue without --topic.")
    boolean allowsLoss;

    @Override
    protected void run(Admin admin) {
        boolean isNew = !existsAsShareGroup(admin);
        if (isNew && topic == null && !allowsLoss) {
            throw CliException.usage("The new queue " + group
                    + " needs the topic of its jobs. Without it, retention would delete jobs before the first worker connects."
                    + " Run the command again with --topic TOPIC. To accept the loss, add --allow-loss.");
        }
        if (isNew) {
            PrefixLimits.withoutRoom(admin, group, TeamLimits.GROUPS).ifPresent(reason -> {
                throw CliException.failed(reason);
            });
        }
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        Map<String, String> settings = settings(config(admin, resource));
        String letters = settings.getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "");
        requireUsableName(admin, letters);
        requireWritable(admin, letters);
        set(admin, resource, settings, true);
        List<String> created = new ArrayList<>();
        if (topic != null && create(admin, topic, Map.of())) {
            created.add(topic);
        }
        Optional<TopicLimits> jobs = Optional.ofNullable(topic).map(name -> limits(admin, name));
        List<QueueRetention> risks = new ArrayList<>();
        jobs.ifPresent(limits -> risks.addAll(QueueRetention.ofJobs(group, settings, limits, 0)));
        if (allTopicNames(admin).contains(letters)) {
            risks.addAll(QueueRetention.ofLetters(
                    group, limits(admin, letters), jobs.stream().toList()));
        }
        requireConsent(risks, created);
        if (createForLetters(admin, letters, jobs)) {
            created.add(letters);
        } else {
            enable(admin, letters);
        }
        Optional<String> leftBehind = deadLetters == null ? Optional.empty() : lettersLeftBehind(admin, letters);
        if (topic != null && QueueSetup.startsAtBeginning(settings)) {
            QueueSetup.start(admin, group, topic, created.contains(topic)).ifPresent(this::warn);
        }
        set(admin, resource, settings, false);
        leftBehind.ifPresent(this::warn);
        risks.forEach(risk -> warn(risk.finding() + ' ' + risk.action()));
        var text = new StringBuilder();
        created.forEach(name -> text.append("Created topic " + name + ".\n"));
        text.append("Group " + group + " has these settings:\n");
        settings.forEach((key, value) -> text.append("  " + key + '=' + Table.printable(value) + '\n'));
        text.append("Try it: millrace consume " + Objects.requireNonNullElse(topic, "TOPIC") + " --share "
                + UntrustedText.shellWord(group) + '\n');
        printTextOrJson(text.toString(), JsonText.object("group", group, "created", created, "config", settings));
    }

    private void requireConsent(List<QueueRetention> risks, List<String> created) {
        if (!risks.isEmpty() && !allowsLoss) {
            var text = new StringBuilder();
            created.forEach(name -> text.append("Created topic " + name + ". "));
            text.append("The group is not changed, because it could lose jobs.\n");
            risks.forEach(risk -> text.append(risk.finding() + ' ' + risk.action() + '\n'));
            throw CliException.failed(text + "Then run this command again. To accept the loss, add --allow-loss.");
        }
    }

    /** Counts and redrives use only the present dead-letter topic of a group. */
    private Optional<String> lettersLeftBehind(Admin admin, String next) {
        try {
            return DeadLetterReport.of(operations(admin), group)
                    .filter(row -> !row.topic().equals(next) && (row.count() > 0 || !row.isComplete()))
                    .map(row -> "Dead letters that stay in topic " + row.topic() + ": "
                            + (row.isComplete() ? "" : "at least ") + row.count()
                            + ". They are no longer counted. To redrive them, first run: millrace queue create "
                            + UntrustedText.shellWord(group)
                            + " --dead-letters " + UntrustedText.shellWord(row.topic()));
        } catch (ApiException e) {
            return Optional.of("Cannot check whether the previous dead-letter topic has letters: " + e.getMessage());
        }
    }

    private TopicLimits limits(Admin admin, String name) {
        try {
            return new TopicLimits(
                    name, AdminFacts.values(config(admin, new ConfigResource(ConfigResource.Type.TOPIC, name))));
        } catch (AuthorizationException | UnknownTopicOrPartitionException e) {
            warn("Cannot check how long topic " + name + " keeps its records: " + e.getMessage());
            return new TopicLimits(name, Map.of());
        }
    }

    /** A group exists from its first worker or its first topic on. */
    private boolean existsAsShareGroup(Admin admin) {
        Optional<GroupListing> found = await(admin.listGroups().valid()).stream()
                .filter(each -> each.groupId().equals(group))
                .findFirst();
        if (found.isPresent() && !found.get().type().equals(Optional.of(GroupType.SHARE))) {
            throw CliException.failed("Group '" + group + "' exists, and is not a share group. Choose another name.");
        }
        return found.isPresent();
    }

    /** Options override the settings of the group, and those override the defaults. */
    private Map<String, String> settings(Config present) {
        Map<String, String> all = new TreeMap<>(QueueSetup.defaults(group));
        present.entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG
                        && !entry.value().isEmpty())
                .forEach(entry -> all.put(entry.name(), entry.value()));
        Optional.ofNullable(attempts).ifPresent(value -> all.put(QueueSetup.ATTEMPTS, value));
        Optional.ofNullable(order).ifPresent(value -> all.put(Queues.ORDER.name(), value));
        Optional.ofNullable(deadLetters).ifPresent(value -> all.put(GroupConfigs.DEAD_LETTER_TOPIC, value));
        Optional.ofNullable(backoff).ifPresent(value -> all.put(Queues.BACKOFF_MS.name(), millis("--backoff", value)));
        Optional.ofNullable(backoffMax)
                .ifPresent(value -> all.put(Queues.BACKOFF_MAX_MS.name(), millis("--max-backoff", value)));
        Optional.ofNullable(lock).ifPresent(value -> all.put(QueueSetup.LOCK, millis("--lock", value)));
        Optional.ofNullable(delay).ifPresent(value -> all.put(Queues.DELAY_MS.name(), millis("--delay", value)));
        return all;
    }

    private static String millis(String option, String text) {
        return Long.toString(TimeOption.millis(option, text));
    }

    /** Brokers write no letters to a topic whose name they do not allow. */
    private void requireUsableName(Admin admin, String name) {
        String prefix = QueueSetup.LETTER_PREFIX;
        try {
            String broker =
                    await(admin.describeCluster().nodes()).iterator().next().idString();
            prefix = config(admin, new ConfigResource(ConfigResource.Type.BROKER, broker))
                    .get(BrokerShareGroupKeys.DEAD_LETTER_PREFIX)
                    .value();
        } catch (AuthorizationException e) {
            warn("You may not read " + BrokerShareGroupKeys.DEAD_LETTER_PREFIX
                    + " of the brokers. Assuming its default.");
        }
        if (!QueueSetup.allowsLetterTopic(name, prefix) || name.equals(topic)) {
            throw CliException.usage("'" + name
                    + "' cannot be the dead-letter topic. Use --dead-letters with a valid topic name that starts with '"
                    + prefix + "', and is not that of the jobs.");
        }
    }

    private static void enable(Admin admin, String letters) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, letters);
        Config present = config(admin, resource);
        if (present.get(TopicConfig.CLEANUP_POLICY_CONFIG).value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            throw CliException.failed("Topic '" + letters
                    + "' is compacted, so it would lose dead letters. Choose another one with --dead-letters.");
        }
        if (!Boolean.parseBoolean(present.get(QueueSetup.ENABLE).value())) {
            set(admin, resource, Map.of(QueueSetup.ENABLE, "true"), false);
        }
    }

    private void requireWritable(Admin admin, String letters) {
        Set<String> present = allTopicNames(admin);
        if (topic != null && present.contains(topic)) {
            StandbyRefusals.requireGroup(admin, group, topic);
        }
        if (present.contains(letters) && StandbyRefusals.isReadOnly(admin, letters)) {
            throw CliException.failed(
                    "This cluster is a standby, and " + letters
                            + " is a read-only copy. Run the command on the primary, or choose another topic with --dead-letters.");
        }
    }

    /** A range of the prefix can forbid an unlimited retention. Only the user can choose one at which dead letters may be deleted. */
    private static boolean createForLetters(Admin admin, String name, Optional<TopicLimits> jobs) {
        try {
            return create(admin, name, QueueSetup.letterConfig(jobs));
        } catch (PolicyViolationException e) {
            throw CliException.failed(
                    e.getMessage() + " If a setting is the reason, first run 'millrace topic create " + name
                            + " --config KEY=VALUE'.",
                    e);
        }
    }

    /** Returns false if the topic exists. */
    private static boolean create(Admin admin, String name, Map<String, String> config) {
        boolean isNew = !allTopicNames(admin).contains(name);
        if (isNew) {
            await(admin.createTopics(List.of(new NewTopic(name, Optional.empty(), Optional.empty()).configs(config)))
                    .all());
        }
        return isNew;
    }

    private static Config config(Admin admin, ConfigResource resource) {
        return new ResourceReader(admin).config(resource);
    }

    private static void set(Admin admin, ConfigResource resource, Map<String, String> values, boolean validateOnly) {
        new ResourceWriter(admin, validateOnly).configure(resource, ResourceWriter.edits(values, List.of()));
    }
}
