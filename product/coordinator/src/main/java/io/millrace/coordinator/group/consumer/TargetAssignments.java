package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assign.Assignor;
import io.millrace.coordinator.group.assign.Assignors;
import io.millrace.coordinator.group.assign.GroupSpec;
import io.millrace.coordinator.group.assign.GroupSpec.MemberSpec;
import io.millrace.coordinator.group.assign.TopicLayout;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** Decides when a consumer group needs a new assignment, and computes the target assignment of its members. */
public final class TargetAssignments {
    private TargetAssignments() {}

    /**
     * Updates the group epoch if the heartbeat created the group or changed a subscription, and assigns partitions if
     * due.
     */
    public static void onHeartbeat(ConsumerGroupUpdate update, boolean isSubscriptionChanged) {
        if (isSubscriptionChanged || update.group().epochs().groupEpoch() == 0) {
            updateGroupEpoch(update, isSubscriptionChanged);
        } else {
            assignIfDue(update);
        }
    }

    /** Increases the group epoch if subscriptions or subscribed topics have changed, and assigns partitions if due. */
    static void updateGroupEpoch(ConsumerGroupUpdate update, boolean isSubscriptionChanged) {
        GroupEpochs epochs = update.group().epochs();
        long hash = update.topics().hash(update.group().subscribedTopics());
        boolean isChanged = isSubscriptionChanged || hash != epochs.metadataHash();
        boolean isNew = epochs.groupEpoch() == 0;
        if (isChanged || isNew) {
            int epoch = epochs.groupEpoch() + (isNew ? 1 : 0) + (isChanged ? 1 : 0);
            update.append(new ConsumerGroupRecord.GroupEpoch(update.groupId(), new GroupEpochValue(epoch, hash)));
        }
        assignIfDue(update);
    }

    /** Computes the assignment of the group epoch, or schedules it if the last assignment was too recent. */
    public static void assignIfDue(ConsumerGroupUpdate update) {
        GroupEpochs epochs = update.group().epochs();
        if (epochs.isAssigned()) {
            return;
        }
        int intervalMs = update.context().assignmentIntervalMs(update.groupId());
        long elapsedMs = update.wallMs() - epochs.assignmentTimestampMs();
        boolean isFirst = epochs.assignmentEpoch() == 0;
        // A negative time means that the wall clock was set back.
        if (isFirst || update.group().isEmpty() || elapsedMs >= intervalMs || elapsedMs < 0) {
            assign(update);
        } else {
            update.scheduleIn(intervalMs - elapsedMs, new ScheduledCheck.AssignmentDue());
        }
    }

    /**
     * Appends the target assignments first and the assignment epoch last. If the log gets only a part of them, the
     * epoch is missing, and the group computes the assignment again.
     */
    private static void assign(ConsumerGroupUpdate update) {
        ConsumerGroupState group = update.group();
        if (!group.isEmpty()) {
            assignor(update).assign(groupSpec(update)).forEach((memberId, target) -> {
                if (!target.equals(group.targetAssignment(memberId))) {
                    update.append(new ConsumerGroupRecord.TargetAssignment(group.groupId(), memberId, target));
                }
            });
        }
        // After an assignment without partitions, the next one need not wait for the interval.
        boolean isEmpty = update.group().targetAssignments().values().stream().allMatch(Set::isEmpty);
        long timestampMs = isEmpty ? 0 : update.wallMs();
        update.append(new ConsumerGroupRecord.AssignmentEpoch(
                group.groupId(), new AssignmentEpochValue(group.epochs().groupEpoch(), timestampMs)));
    }

    private static Assignor assignor(ConsumerGroupUpdate update) {
        return Assignors.named(assignorName(update.group(), update.context())).orElseThrow();
    }

    /** The allowed assignor that most members prefer; the broker's default if no member has a preference. */
    static String assignorName(ConsumerGroupState group, GroupContext context) {
        List<String> allowed = context.config().assignors();
        Map<String, Integer> votes = new HashMap<>();
        group.members().values().forEach(member -> {
            String preferred = member.metadata().assignor();
            if (preferred != null) {
                votes.merge(preferred, 1, Integer::sum);
            }
        });
        String best = allowed.getFirst();
        for (String name : allowed) {
            if (votes.getOrDefault(name, 0) > votes.getOrDefault(best, 0)) {
                best = name;
            }
        }
        return best;
    }

    private static GroupSpec groupSpec(ConsumerGroupUpdate update) {
        ConsumerGroupState group = update.group();
        Map<Set<String>, Set<Uuid>> topicIds = new HashMap<>();
        Map<Uuid, TopicLayout> topics = new HashMap<>();
        Map<String, MemberSpec> members = new HashMap<>();
        group.members().forEach((memberId, member) -> {
            // Members with equal subscriptions share one set.
            Set<Uuid> subscribed = topicIds.computeIfAbsent(
                    group.subscribedTopics(member), names -> existingTopics(update, names, topics));
            members.put(
                    memberId,
                    new MemberSpec(
                            member.metadata().instanceId(),
                            member.metadata().rackId(),
                            subscribed,
                            group.targetAssignment(memberId)));
        });
        return new GroupSpec(members, topics);
    }

    /** Returns the IDs of those topics that exist, and adds their layouts to the map. */
    private static Set<Uuid> existingTopics(
            ConsumerGroupUpdate update, Set<String> names, Map<Uuid, TopicLayout> layouts) {
        Set<Uuid> ids = new HashSet<>();
        for (String name : names) {
            Uuid id = update.topics().id(name);
            if (id != null) {
                ids.add(id);
                layouts.computeIfAbsent(
                        id, topicId -> update.topics().layout(topicId).orElse(null));
            }
        }
        return ids;
    }
}
