package io.millrace.cli.apply.plan;

import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.group.QueueSetup;
import io.millrace.insight.change.ConfigRemovals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;

/** Plans the changes of topics. */
record TopicsPlanner(PlanDraft draft) {
    /** @param used the topics that queues need, which are not pruned */
    void plan(Set<String> used) {
        Map<String, String> byMetricName = new HashMap<>();
        draft.wanted.topics().forEach((name, wanted) -> {
            var id = new ResourceId(Section.TOPICS, name);
            TopicSpec present = draft.present.topics().get(name);
            if (present != null) {
                planPartitions(id, present, wanted);
                compareReplicas(id, present.replicas(), wanted.replicas());
                planConfig(id, present.config(), wanted.config());
                return;
            }
            String similar = byMetricName.put(Topic.unifyCollisionChars(name), name);
            if (similar != null) {
                draft.problem(
                        id,
                        "Its name collides with " + similar
                                + ", because '.' and '_' count as one character. Rename one.");
            }
            create(id, wanted);
        });
        Map<String, Predicate<String>> connectors = topicsByConnector();
        for (String name : draft.surplus(Section.TOPICS, Resources::topics)) {
            if (!used.contains(name) && !ForeignTopics.contains(name)) {
                prune(
                        new ResourceId(Section.TOPICS, name),
                        connectors.entrySet().stream()
                                .filter(each -> each.getValue().test(name))
                                .map(Map.Entry::getKey)
                                .findFirst());
            }
        }
    }

    /** Returns a test for the topics of each connector and submitted query that exists after the plan. */
    private Map<String, Predicate<String>> topicsByConnector() {
        Map<String, Predicate<String>> topics =
                new TreeMap<>(draft.cluster.connectors().topics());
        draft.surplusConnectors().forEach(id -> topics.remove(id.connector()));
        draft.wanted.connectors().forEach((connector, spec) -> topics.merge(connector, spec.topics(), Predicate::or));
        return topics;
    }

    private void prune(ResourceId id, Optional<String> connector) {
        Map<String, String> config =
                Objects.requireNonNull(draft.present.topics().get(id.name())).config();
        if (connector.isPresent()) {
            draft.warn(
                    id,
                    "It stays, because the connector " + connector.get()
                            + " uses it. Add it to 'topics', or run 'millrace topic delete " + id.name() + "'.");
        } else if (draft.cluster.hidesQueues() && Boolean.parseBoolean(config.get(QueueSetup.ENABLE))) {
            draft.warn(
                    id,
                    "It stays, because it may have the dead letters of a queue that you cannot see. To prune it, you need"
                            + " DescribeConfigs on the cluster and on all groups. If no queue uses it, run 'millrace topic delete "
                            + id.name() + "'.");
        } else {
            draft.add(Change.Action.DELETE, id, "", "all its records", new ChangeRequest.DeleteTopic());
        }
    }

    void create(ResourceId id, TopicSpec topic) {
        if (topic.replicas() > draft.cluster.brokers()) {
            draft.problem(
                    id,
                    "replicationFactor is " + topic.replicas() + ", but the number of running brokers is "
                            + draft.cluster.brokers()
                            + ". Start more and run the command again, or leave the factor to the cluster.");
        }
        List<String> details = new ArrayList<>();
        if (topic.partitions() != Resources.UNSET) {
            details.add("partitions=" + topic.partitions());
        }
        if (topic.replicas() != Resources.UNSET) {
            details.add("replicationFactor=" + topic.replicas());
        }
        if (!topic.config().isEmpty()) {
            details.add(SettingDiff.of(Map.of(), topic.config()).text(Map.of()));
        }
        draft.add(Change.Action.CREATE, id, String.join(", ", details), "", new ChangeRequest.CreateTopic(topic));
    }

    private void planPartitions(ResourceId id, TopicSpec present, TopicSpec wanted) {
        if (wanted.partitions() > present.partitions()) {
            draft.add(
                    Change.Action.ALTER,
                    id,
                    "partitions=" + wanted.partitions() + " (was " + present.partitions() + ')',
                    "the order between the old and the new records of each key",
                    new ChangeRequest.AddPartitions(wanted.partitions()));
        } else if (wanted.partitions() != Resources.UNSET && wanted.partitions() < present.partitions()) {
            draft.problem(
                    id,
                    "It has " + present.partitions() + " partitions, and their number cannot shrink to "
                            + wanted.partitions()
                            + ". Correct the file, or copy the records to a new topic with 'millrace replay TOPIC --into TOPIC'.");
        }
    }

    /** The cluster adds replicas when it grows, and has fewer while it lacks brokers. Neither is a reason to fail. */
    private void compareReplicas(ResourceId id, int present, int wanted) {
        if (wanted == Resources.UNSET || wanted == present) {
            return;
        }
        String text = "replicationFactor is " + wanted + " in the file and " + present
                + " in the cluster. It is used only for a new topic.";
        if (present < Math.min(wanted, draft.cluster.brokers())) {
            draft.problem(id, text + " Add replicas with a reassignment, or correct the file.");
        } else {
            draft.warn(id, text);
        }
    }

    private void planConfig(ResourceId id, Map<String, String> present, Map<String, String> wanted) {
        SettingDiff<String> diff = SettingDiff.of(present, wanted);
        if (!diff.isEmpty()) {
            String removal = diff.keys().stream()
                    .flatMap(key -> ConfigRemovals.of(key, effective(present, key), effective(wanted, key)).stream())
                    .distinct()
                    .collect(Collectors.joining(", "));
            draft.add(Change.Action.ALTER, id, diff.text(present), removal, new ChangeRequest.ConfigureTopic(diff));
        }
    }

    Optional<String> effective(Map<String, String> own, String key) {
        return Optional.ofNullable(own.get(key)).or(() -> draft.cluster.topicDefault(key));
    }
}
