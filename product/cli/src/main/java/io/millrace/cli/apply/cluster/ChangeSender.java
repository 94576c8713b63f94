package io.millrace.cli.apply.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.connector.ConnectorChange;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.DeletedTopicRow;
import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.ChangeRequest;
import io.millrace.cli.apply.plan.ResourceId;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.apply.plan.SettingDiff;
import io.millrace.cli.command.CliException;
import io.millrace.cli.group.QueueSetup;
import io.millrace.cli.report.ActivityClient;
import io.millrace.cli.table.TableRemoval;
import io.millrace.cli.user.PasswordRequests;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.Pieces;
import io.millrace.client.ResourceWriter;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.migration.MigrationException;
import io.millrace.migration.schemas.RegistryUnavailableException;
import io.millrace.system.IoRunnable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Sends changes, or lets the cluster check them without making them.
 *
 * @param putConnector returns when the connector runs
 * @param warnings takes sentences about changes that were made
 */
public record ChangeSender(
        Admin admin,
        RegistryClient registry,
        BiConsumer<String, ChangeRequest.PutConnector> putConnector,
        Consumer<String> warnings) {
    private static final int BATCH_MAX = 100;

    /** Divides a plan into the requests that follow each other. */
    public static List<List<Change>> batches(List<Change> changes) {
        List<List<Change>> batches = new ArrayList<>();
        Map<Integer, List<Change>> byRank = changes.stream()
                .collect(Collectors.groupingBy(change -> change.request().rank(), TreeMap::new, Collectors.toList()));
        for (List<Change> similar : byRank.values()) {
            boolean isBatched = switch (similar.getFirst().id().section()) {
                case TOPICS, QUOTAS, LIMITS, ACLS -> true;
                case QUEUES, USERS, USER_GROUPS, SCHEMAS, CONNECTORS, TABLES -> false;
            };
            batches.addAll(Pieces.of(similar, change -> change.text().length(), isBatched ? BATCH_MAX : 1));
        }
        return batches;
    }

    /** Returns the failure of each change that the cluster would refuse, as far as it can tell. */
    public Map<Change, RuntimeException> check(List<Change> changes) {
        Map<Change, RuntimeException> failures = new LinkedHashMap<>();
        batches(changes).forEach(batch -> failures.putAll(failures(batch, true)));
        failures.entrySet()
                .removeIf(failure -> failure.getValue() instanceof PolicyViolationException
                        && getsNewLimits(failure.getKey(), changes));
        warnOfDeletedTopics(changes);
        Set<Section> ofAdministrators =
                EnumSet.of(Section.ACLS, Section.USERS, Section.USER_GROUPS, Section.CONNECTORS, Section.TABLES);
        changes.stream()
                .filter(change -> ofAdministrators.contains(change.id().section()))
                .findFirst()
                .filter(_ -> !mayAlterCluster())
                .ifPresent(change -> failures.put(
                        change, new ClusterAuthorizationException("The change needs Alter on the cluster")));
        return failures;
    }

    /** The cluster checks a topic against the limits that it has now, but the plan changes those first. */
    private static boolean getsNewLimits(Change topic, List<Change> changes) {
        return topic.id().section() == Section.TOPICS
                && changes.stream()
                        .map(Change::id)
                        .anyMatch(id -> id.section() == Section.LIMITS
                                && TeamLimits.of(id.name(), Map.of())
                                        .covers(topic.id().name()));
    }

    /** A job that applies files regularly would otherwise hide a mistaken deletion behind an empty topic. */
    private void warnOfDeletedTopics(List<Change> changes) {
        Set<String> created = changes.stream()
                .filter(change -> change.request() instanceof ChangeRequest.CreateTopic)
                .map(change -> change.id().name())
                .collect(Collectors.toSet());
        if (!created.isEmpty()) {
            ActivityClient.rows(admin, Subject.DELETED, "", DeletedTopicRow.class)
                    .map(DeletedTopicRow::topic)
                    .distinct()
                    .filter(created::contains)
                    .forEach(topic -> warnings.accept("The new topic " + topic + " is empty. To get the records of the"
                            + " deleted topic of that name, run 'millrace topic undelete " + topic + " --as OTHER'."));
        }
    }

    private boolean mayAlterCluster() {
        Set<AclOperation> allowed =
                await(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations());
        return allowed == null || allowed.contains(AclOperation.ALTER);
    }

    /** Makes the changes of a batch, and returns those that have failed. */
    public Map<Change, RuntimeException> send(List<Change> batch) {
        return failures(batch, false);
    }

    private Map<Change, RuntimeException> failures(List<Change> batch, boolean validateOnly) {
        Consumer<Change> outcome = start(batch, validateOnly);
        Map<Change, RuntimeException> failures = new LinkedHashMap<>();
        for (Change change : batch) {
            try {
                outcome.accept(change);
            } catch (KafkaException | CliException | MigrationException e) {
                failures.put(change, e);
            }
        }
        return failures;
    }

    /** Returns the function that waits for one change of the batch, and throws its failure. */
    private Consumer<Change> start(List<Change> batch, boolean validateOnly) {
        var writer = new ResourceWriter(admin, validateOnly);
        return switch (batch.getFirst().request()) {
            case ChangeRequest.CreateTopic _ -> {
                var topics = requests(
                        batch, ChangeRequest.CreateTopic.class, (name, create) -> newTopic(name, create.topic()));
                yield byName(writer.createTopics(topics.values()).values());
            }
            case ChangeRequest.AddPartitions _ ->
                byName(writer.increasePartitions(
                        requests(batch, ChangeRequest.AddPartitions.class, (_, add) -> add.total())));
            case ChangeRequest.ConfigureTopic _ ->
                configure(
                        ConfigResource.Type.TOPIC,
                        requests(batch, ChangeRequest.ConfigureTopic.class, (_, each) -> each.diff()),
                        writer);
            case ChangeRequest.ConfigureQueue(var diff, var startIn) ->
                change -> {
                    // Before the settings, because a later run takes a group with settings for a finished queue.
                    for (String topic : validateOnly ? List.<String>of() : startIn) {
                        QueueSetup.start(admin, change.id().name(), topic, false)
                                .ifPresent(warning -> warnings.accept(change.id() + ": " + warning));
                    }
                    configure(ConfigResource.Type.GROUP, Map.of(change.id().name(), diff), writer)
                            .accept(change);
                };
            case ChangeRequest.ConfigureQuota _ -> {
                var quotas = requests(
                        batch,
                        ChangeRequest.ConfigureQuota.class,
                        (_, quota) -> ResourceWriter.quotaEdits(
                                quota.entity(), quota.diff().set(), quota.diff().reset()));
                var results = writer.alterQuotas(quotas.values());
                yield change -> await(results.get(((ChangeRequest.ConfigureQuota) change.request()).entity()));
            }
            case ChangeRequest.AddAcl _ ->
                byAcl(batch, request -> ((ChangeRequest.AddAcl) request).acl(), writer::addAcls);
            case ChangeRequest.RemoveAcl _ ->
                byAcl(batch, request -> ((ChangeRequest.RemoveAcl) request).acl(), writer::removeAcls);
            default -> validateOnly ? _ -> {} : startUnchecked(batch);
        };
    }

    /** For the requests that the cluster cannot check in advance. */
    private Consumer<Change> startUnchecked(List<Change> batch) {
        ResourceId id = batch.getFirst().id();
        String name = id.name();
        return switch (batch.getFirst().request()) {
            case ChangeRequest.DeleteTopic _ ->
                byName(admin.deleteTopics(
                                batch.stream().map(change -> change.id().name()).toList())
                        .topicNameValues());
            case ChangeRequest.SetPassword(var password) ->
                _ -> PasswordRequests.setPassword(admin, name, password.value());
            case ChangeRequest.DeleteUser _ -> _ -> PasswordRequests.delete(admin, name);
            case ChangeRequest.AddMember(String user) ->
                _ -> alterGroups(UserGroupsReport.Change.ofUser(user, List.of(name), List.of()));
            case ChangeRequest.RemoveMember(String user) ->
                _ -> alterGroups(UserGroupsReport.Change.ofUser(user, List.of(), List.of(name)));
            case ChangeRequest.PutConnector put -> _ -> putConnector.accept(id.connector(), put);
            case ChangeRequest.DeleteConnector(String workers) -> _ -> deleteConnector(workers, id);
            case ChangeRequest.RegisterSchema(SchemaSource source) ->
                inRegistry(() -> registry.register(name, source, false));
            case ChangeRequest.SetCompatibility(var level) ->
                inRegistry(
                        level.isPresent()
                                ? () -> registry.setCompatibility(
                                        name, level.get().name())
                                : () -> registry.resetCompatibility(name));
            case ChangeRequest.DeleteSubject _ -> inRegistry(() -> registry.deleteSubject(name, false));
            default ->
                throw new IllegalArgumentException(
                        "No request for: " + batch.getFirst().text());
        };
    }

    private static <R, V> Map<String, V> requests(List<Change> batch, Class<R> type, BiFunction<String, R, V> request) {
        Map<String, V> requests = new LinkedHashMap<>();
        batch.forEach(change ->
                requests.put(change.id().name(), request.apply(change.id().name(), type.cast(change.request()))));
        return requests;
    }

    private static Consumer<Change> byName(Map<String, KafkaFuture<Void>> results) {
        return change -> await(results.get(change.id().name()));
    }

    private static Consumer<Change> byAcl(
            List<Change> batch,
            Function<ChangeRequest, AclBinding> acl,
            Function<List<AclBinding>, Map<AclBinding, KafkaFuture<Void>>> send) {
        var results = send.apply(batch.stream().map(Change::request).map(acl).toList());
        return change -> await(results.get(acl.apply(change.request())));
    }

    private void deleteConnector(String workers, ResourceId id) {
        ClusterAdmin.operations(admin)
                .call(
                        ConnectorChange.TYPE,
                        new ConnectorChange(workers, id.connector(), ConnectorChange.DELETE, Map.of()));
        if (id.section() == Section.TABLES) {
            TableRemoval.remove(admin, id.name(), warnings);
        }
    }

    private static NewTopic newTopic(String name, TopicSpec topic) {
        return new NewTopic(
                        name,
                        Optional.of(topic.partitions()).filter(count -> count != Resources.UNSET),
                        Optional.of(topic.replicas())
                                .filter(count -> count != Resources.UNSET)
                                .map(Integer::shortValue))
                .configs(topic.config());
    }

    private static Consumer<Change> configure(
            ConfigResource.Type type, Map<String, SettingDiff<String>> diffs, ResourceWriter writer) {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        diffs.forEach((name, diff) ->
                changes.put(new ConfigResource(type, name), ResourceWriter.edits(diff.set(), diff.reset())));
        var results = writer.configure(changes);
        return change -> await(results.get(new ConfigResource(type, change.id().name())));
    }

    private void alterGroups(UserGroupsReport.Change change) {
        ClusterAdmin.operations(admin).call(UserGroupsReport.ALTER, change);
    }

    private static Consumer<Change> inRegistry(IoRunnable request) {
        return _ -> {
            try {
                request.run();
            } catch (IOException e) {
                throw RegistryUnavailableException.orRefusal("change the subject", e, "See 'millrace schema list'.");
            }
        };
    }
}
