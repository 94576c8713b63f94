package io.millrace.cli.apply.plan;

import io.millrace.cli.apply.plan.Resources.QueueSpec;
import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.cli.group.QueueSetup;
import io.millrace.insight.verdict.QueueRetention;
import io.millrace.insight.verdict.QueueRetention.TopicLimits;
import io.millrace.metadata.config.keys.BrokerShareGroupKeys;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/** Plans the settings of queues, and the dead-letter topics that no file describes. */
final class QueuePlanner {
    private final PlanDraft draft;
    private final TopicsPlanner topics;
    private final Set<String> created = new HashSet<>();

    QueuePlanner(PlanDraft draft) {
        this.draft = draft;
        this.topics = new TopicsPlanner(draft);
    }

    /** Returns the topics that the remaining queues use. */
    Set<String> plan() {
        Map<String, QueueSpec> remaining = new TreeMap<>(draft.present.queues());
        for (String name : draft.surplus(Section.QUEUES, Resources::queues)) {
            SettingDiff<String> diff = SettingDiff.of(
                    Objects.requireNonNull(remaining.remove(name)).config(), Map.of());
            draft.add(
                    Change.Action.DELETE,
                    new ResourceId(Section.QUEUES, name),
                    "",
                    "its settings, so that failed jobs are dropped",
                    new ChangeRequest.ConfigureQueue(diff, List.of()));
        }
        draft.wanted.queues().forEach((name, queue) -> plan(new ResourceId(Section.QUEUES, name), queue));
        remaining.putAll(draft.wanted.queues());
        return remaining.values().stream()
                .flatMap(queue -> Stream.concat(queue.knownTopics(), queue.deadLetters().stream()))
                .collect(Collectors.toSet());
    }

    private void plan(ResourceId id, QueueSpec wanted) {
        wanted.knownTopics()
                .filter(topic -> configAfter(topic).isEmpty())
                .forEach(topic -> draft.problem(id, "Its topic " + topic + " does not exist. Add it to 'topics'."));
        QueueSpec present = draft.present.queues().getOrDefault(id.name(), new QueueSpec(Optional.empty(), Map.of()));
        if (present.config().isEmpty() && wanted.deadLetters().isPresent()) {
            if (wanted.topics().isEmpty() && QueueSetup.startsAtBeginning(wanted.config())) {
                draft.problem(
                        id,
                        "A new queue needs the topic of its jobs, or retention would delete them before the first worker"
                                + " connects. Add 'topic: NAME', or 'topic: []' to accept that.");
            }
            limits(wanted)
                    .flatMap(jobs -> QueueRetention.ofJobs(id.name(), wanted.config(), jobs, 0).stream())
                    .forEach(risk -> draft.problem(
                            id, risk.finding() + " Change the topic, or give the queue 'topic: []' to accept that."));
        }
        boolean keepsLetters = present.deadLetters().equals(wanted.deadLetters());
        wanted.deadLetters().ifPresent(letters -> planLetters(id, wanted, letters, keepsLetters));
        SettingDiff<String> diff = SettingDiff.of(present.config(), wanted.config());
        if (!diff.isEmpty()) {
            boolean isNew = present.config().isEmpty();
            String removal = present.deadLetters()
                    .filter(_ -> !keepsLetters)
                    .map(letters -> "the redrive of the dead letters in " + letters)
                    .orElse("");
            draft.add(
                    isNew ? Change.Action.CREATE : Change.Action.ALTER,
                    id,
                    diff.text(present.config()),
                    removal,
                    new ChangeRequest.ConfigureQueue(
                            diff,
                            wanted.knownTopics()
                                    .filter(_ -> isNew && QueueSetup.startsAtBeginning(wanted.config()))
                                    .toList()));
        }
    }

    /** A fault that the cluster has already is only a warning, so that its export can be applied. */
    private void planLetters(ResourceId id, QueueSpec queue, String letters, boolean isUnchanged) {
        String prefix = draft.cluster
                .brokerConfig()
                .getOrDefault(BrokerShareGroupKeys.DEAD_LETTER_PREFIX, QueueSetup.LETTER_PREFIX);
        Optional<Map<String, String>> config = configAfter(letters);
        if (!isUnchanged
                && (!QueueSetup.allowsLetterTopic(letters, prefix)
                        || queue.knownTopics().anyMatch(letters::equals))) {
            draft.problem(
                    id,
                    "'" + letters
                            + "' cannot be the dead-letter topic. Set deadLetters to a valid name that starts with '"
                            + prefix + "', and is not that of the jobs.");
        } else if (!isUnchanged && config.isEmpty()) {
            if (created.add(letters)) {
                topics.create(
                        new ResourceId(Section.TOPICS, letters),
                        new TopicSpec(
                                Resources.UNSET,
                                Resources.UNSET,
                                QueueSetup.letterConfig(
                                        limits(queue).max(Comparator.comparingLong(TopicLimits::keptMs)))));
            }
        } else if (config.filter(this::takesLetters).isEmpty() && !created.contains(letters)) {
            String text = "Dead letters need the topic " + letters + " with " + QueueSetup.ENABLE
                    + "=true and without compaction. Describe it so in 'topics'.";
            TopicSpec before = draft.present.topics().get(letters);
            if (isUnchanged && (before == null || !takesLetters(before.config()))) {
                draft.warn(id, text);
            } else {
                draft.problem(id, text);
            }
        }
    }

    private boolean takesLetters(Map<String, String> config) {
        return Boolean.parseBoolean(config.get(QueueSetup.ENABLE))
                && !topics.effective(config, TopicConfig.CLEANUP_POLICY_CONFIG)
                        .orElse("")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    private Stream<TopicLimits> limits(QueueSpec queue) {
        return queue.knownTopics().flatMap(topic -> limits(topic).stream());
    }

    private Optional<TopicLimits> limits(String topic) {
        return configAfter(topic).map(own -> {
            Map<String, String> values = new HashMap<>();
            for (String key : List.of(
                    TopicConfig.RETENTION_MS_CONFIG,
                    TopicConfig.RETENTION_BYTES_CONFIG,
                    TopicConfig.CLEANUP_POLICY_CONFIG,
                    TopicConfig.MAX_MESSAGE_BYTES_CONFIG)) {
                topics.effective(own, key).ifPresent(value -> values.put(key, value));
            }
            return new TopicLimits(topic, values);
        });
    }

    private Optional<Map<String, String>> configAfter(String topic) {
        return Optional.ofNullable(draft.wanted
                        .topics()
                        .getOrDefault(topic, draft.present.topics().get(topic)))
                .map(TopicSpec::config);
    }
}
