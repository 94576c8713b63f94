package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.SecretText;
import io.millrace.cli.apply.file.DesiredFiles;
import io.millrace.cli.apply.file.ExportDocument;
import io.millrace.cli.apply.plan.ActualState;
import io.millrace.cli.apply.plan.Change;
import io.millrace.cli.apply.plan.ChangeRequest;
import io.millrace.cli.apply.plan.ClusterTraits;
import io.millrace.cli.apply.plan.DesiredState;
import io.millrace.cli.apply.plan.Plan;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.ConnectorSpec;
import io.millrace.cli.apply.plan.Resources.QueueSpec;
import io.millrace.cli.apply.plan.Resources.SchemaVersion;
import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.apply.plan.SettingDiff;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclBinding;

/** A cluster in memory, which makes the changes of a plan as brokers do. */
final class ModelCluster {
    final Resources resources = new Resources();
    final Map<String, String> brokerConfig = new HashMap<>(
            Map.of("default.replication.factor", "3", "log.retention.hours", "168", "log.cleanup.policy", "delete"));
    final Map<Section, String> unsupported = new EnumMap<>(Section.class);
    final List<String> gaps = new ArrayList<>();
    final ClusterTraits.Connectors connectors = ClusterTraits.Connectors.empty();
    ClusterTraits.Logins logins = ClusterTraits.Logins.UNKNOWN;
    int brokers = 3;
    boolean isOpen;
    boolean hidesQueues;

    static DesiredState file(String yaml) {
        return DesiredFiles.parse(Path.of("f.yaml"), yaml);
    }

    static ModelCluster of(String yaml) {
        var cluster = new ModelCluster();
        Plan plan = cluster.plan(yaml, false);
        assertThat(plan.problems()).isEmpty();
        plan.changes().forEach(cluster::make);
        return cluster;
    }

    ActualState state() {
        var traits = new ClusterTraits(
                brokers,
                brokerConfig,
                Map.of(),
                unsupported,
                isOpen,
                hidesQueues,
                Set.of(),
                Map.of(),
                List.of("w"),
                connectors,
                logins);
        return new ActualState(resources, traits, gaps, List.of());
    }

    Plan plan(String yaml, boolean prune) {
        return Plan.of(file(yaml), state(), prune).differences();
    }

    String export() {
        return ExportDocument.yaml(state());
    }

    void make(Change change) {
        String name = change.id().name();
        TopicSpec topic = resources.topics().getOrDefault(name, new TopicSpec(0, 0, Map.of()));
        SubjectSpec subject = resources.subjects().getOrDefault(name, new SubjectSpec(Optional.empty(), List.of(), 0));
        switch (change.request()) {
            case ChangeRequest.CreateTopic(TopicSpec spec) -> {
                assertThat(resources.topics()).doesNotContainKey(name);
                resources
                        .topics()
                        .put(
                                name,
                                new TopicSpec(
                                        Math.max(1, spec.partitions()),
                                        spec.replicas() == 0 ? 3 : spec.replicas(),
                                        spec.config()));
            }
            case ChangeRequest.AddPartitions(int total) ->
                resources.topics().put(name, new TopicSpec(total, topic.replicas(), topic.config()));
            case ChangeRequest.ConfigureTopic(var diff) ->
                resources
                        .topics()
                        .put(name, new TopicSpec(topic.partitions(), topic.replicas(), changed(topic.config(), diff)));
            case ChangeRequest.DeleteTopic _ -> resources.topics().remove(name);
            case ChangeRequest.ConfigureQueue queue ->
                resources.queues().compute(name, (_, old) -> {
                    Map<String, String> config = changed(old == null ? Map.of() : old.config(), queue.diff());
                    return config.isEmpty()
                            ? null
                            : new QueueSpec(old == null ? Optional.of(queue.startIn()) : old.topics(), config);
                });
            case ChangeRequest.ConfigureQuota(var entity, var diff) ->
                resources.quotas().compute(entity, (_, old) -> {
                    Map<String, Double> limits = changed(old == null ? Map.of() : old, diff);
                    return limits.isEmpty() ? null : limits;
                });
            case ChangeRequest.AddAcl(AclBinding acl) -> resources.acls().add(acl);
            case ChangeRequest.RemoveAcl(AclBinding acl) -> resources.acls().remove(acl);
            case ChangeRequest.SetPassword(var password) -> resources.users().put(name, Optional.of(password));
            case ChangeRequest.DeleteUser _ -> {
                resources.users().remove(name);
                resources.userGroups().values().forEach(members -> members.remove(name));
                resources.userGroups().values().removeIf(Set::isEmpty);
            }
            case ChangeRequest.AddMember(String user) ->
                resources
                        .userGroups()
                        .computeIfAbsent(name, _ -> new HashSet<>())
                        .add(user);
            case ChangeRequest.RemoveMember(String user) -> {
                Objects.requireNonNull(resources.userGroups().get(name)).remove(user);
                resources.userGroups().values().removeIf(Set::isEmpty);
            }
            case ChangeRequest.SetCompatibility(var level) ->
                resources.subjects().put(name, new SubjectSpec(level, subject.versions(), subject.lastNumber()));
            case ChangeRequest.RegisterSchema(var source) -> register(name, subject, source);
            case ChangeRequest.DeleteSubject _ -> {
                resources.subjects().remove(name);
                assertThat(resources.subjects().values().stream().flatMap(SubjectSpec::referenced))
                        .doesNotContain(name);
            }
            case ChangeRequest.PutConnector(String workers, var config) -> {
                Map<String, String> shown = new TreeMap<>(config);
                shown.replaceAll((key, value) -> SecretText.hide(key, value, false));
                connectors.uncompared().put(name, "The model cannot compare them.");
                resources.connectors().put(name, new ConnectorSpec(Optional.of(workers), shown));
            }
            case ChangeRequest.DeleteConnector _ -> resources.connectors().remove(name);
        }
    }

    private void register(String name, SubjectSpec subject, SchemaSource source) {
        source.references().forEach(this::assertExists);
        List<SchemaVersion> versions = new ArrayList<>(subject.versions());
        versions.add(new SchemaVersion(subject.lastNumber() + 1, source));
        resources.subjects().put(name, new SubjectSpec(subject.compatibility(), versions, subject.lastNumber() + 1));
    }

    private void assertExists(SchemaReference reference) {
        SubjectSpec subject = Objects.requireNonNull(resources.subjects().get(reference.subject()));
        assertThat(subject.versions()).extracting(SchemaVersion::number).contains(reference.version());
    }

    private static <V> Map<String, V> changed(Map<String, V> old, SettingDiff<V> diff) {
        Map<String, V> values = new TreeMap<>(old);
        values.putAll(diff.set());
        diff.reset().forEach(values::remove);
        return values;
    }
}
