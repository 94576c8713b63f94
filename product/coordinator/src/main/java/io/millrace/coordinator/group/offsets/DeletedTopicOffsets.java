package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.Deletion;
import io.millrace.protocol.KeptTopicName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Brings the offsets of a shard in line with the topics of an image. Offsets of a deleted topic that can be restored
 * move to its {@link KeptTopicName}, and from there to the restored topic. Those of other deleted topics get tombstones.
 * The result depends only on the state, so it is the same after a failover, and if changes were missed. Single use.
 */
public final class DeletedTopicOffsets {
    private final GroupStore store;
    private final ClusterImage image;
    private final Set<String> deletedNames;
    private final Map<OffsetCommitKey, OffsetCommitValue> moved = new LinkedHashMap<>();
    private final Set<OffsetCommitKey> removed = new LinkedHashSet<>();

    /** Offsets that an open transaction has committed for a topic that is not gone. Any record for them would discard that commit. */
    private final Set<OffsetCommitKey> pending = new HashSet<>();

    private boolean waitsForTransactions;

    /** @param deletedNames topics that have just been deleted, for offsets without a topic id */
    public DeletedTopicOffsets(GroupStore store, ClusterImage image, List<String> deletedNames) {
        this.store = store;
        this.image = image;
        this.deletedNames = Set.copyOf(deletedNames);
    }

    /** Returns the moved offsets before the tombstones, so that a part of the records loses nothing. */
    public List<GroupRecord> records() {
        if (deletedNames.isEmpty() && image.clusterId().equals(Uuid.ZERO_UUID)) {
            return List.of(); // this broker knows no topics yet
        }
        store.pendingOffsets().forEach(this::checkPending);
        Map<OffsetCommitKey, OffsetCommitValue> copies = new LinkedHashMap<>();
        for (Group group : store.groups()) {
            store.forEachOffset(group.groupId(), (partition, value) -> {
                OffsetCommitKey key = new OffsetCommitKey(group.groupId(), partition.topic(), partition.partition());
                if (KeptTopicName.matches(key.topic())) {
                    copies.put(key, value);
                } else {
                    check(key, value);
                }
            });
        }
        copies.forEach(this::check); // last, because their originals may have changed
        List<GroupRecord> records = new ArrayList<>();
        moved.entrySet().stream()
                .sorted(Comparator.comparing(
                        offset -> !KeptTopicName.matches(offset.getKey().topic())))
                .forEach(offset -> records.add(new GroupRecord.CommittedOffset(offset.getKey(), offset.getValue())));
        for (OffsetCommitKey key : removed) {
            if (!moved.containsKey(key) && mayChange(key)) {
                records.add(OffsetTombstones.of(key));
            }
        }
        return records;
    }

    /** Whether {@link #records} has left offsets in place that an open transaction can still change. */
    public boolean waitsForTransactions() {
        return waitsForTransactions;
    }

    /** Whether a record may be written for an offset now. If not, a later check writes it. */
    private boolean mayChange(OffsetCommitKey key) {
        boolean isPending = pending.contains(key);
        waitsForTransactions |= isPending;
        return !isPending;
    }

    private void check(OffsetCommitKey key, OffsetCommitValue value) {
        Uuid id = topicId(image, key.topic(), value);
        String name = nameOf(id, key.topic());
        if (name == null) {
            removed.add(key);
        } else if (!name.equals(key.topic())) {
            OffsetCommitKey to = new OffsetCommitKey(key.group(), name, key.partition());
            if (move(key, value, to, id) || setAside(key, value, to, id)) {
                removed.add(key);
            }
        } else if (!value.topicId().equals(id) && !value.topicId().equals(Uuid.ZERO_UUID) && mayChange(key)) {
            moved.put(key, withTopicId(value, id));
        }
    }

    private void checkPending(OffsetCommitKey key, OffsetCommitValue value) {
        String name = nameOf(topicId(image, key.topic(), value), key.topic());
        if (name == null) {
            removed.add(key);
        } else {
            pending.add(key);
            waitsForTransactions |= !name.equals(key.topic());
        }
    }

    /** The name under which the offsets of a topic belong. Null if it is gone for good. An unknown topic may still be adopted. */
    private @Nullable String nameOf(Uuid id, String present) {
        if (id.equals(Uuid.ZERO_UUID)) {
            return deletedNames.contains(present) ? null : present;
        }
        return image.deleted().kept().containsKey(id) || image.isUnknown(id)
                ? KeptTopicName.of(id)
                : image.topicNames().get(id);
    }

    /** Never replaces a later commit for the same topic. Returns false if the move has to wait for a transaction. */
    private boolean move(OffsetCommitKey from, OffsetCommitValue original, OffsetCommitKey to, Uuid id) {
        OffsetCommitValue value = withTopicId(original, id);
        OffsetCommitValue present = offsetOfTopic(to, id);
        if (present == null || (!present.equals(value) && isLater(from, original, to, present))) {
            if (!mayChange(to)) {
                return false;
            }
            moved.put(to, value);
        }
        return true;
    }

    /**
     * Moves an offset that waits for a transaction to its {@link KeptTopicName}, where a commit for a new topic with the old name cannot
     * replace it. Returns false if the restored topic has an offset already, because {@link #isLater} then needs the old name.
     */
    private boolean setAside(OffsetCommitKey from, OffsetCommitValue value, OffsetCommitKey to, Uuid id) {
        List<Deletion> deletions = image.deleted().deletionsOf(id);
        if (KeptTopicName.matches(from.topic()) || deletions.isEmpty() || offsetOfTopic(to, id) != null) {
            return false;
        }
        List<OffsetCommitKey> places = deletions.reversed().stream()
                .map(deletion ->
                        new OffsetCommitKey(from.group(), KeptTopicName.of(deletion.topicId()), from.partition()))
                .toList();
        // A copy from an earlier deletion is replaced, because it could be restored instead of this offset.
        OffsetCommitKey place = places.stream()
                .filter(each -> offsetOfTopic(each, id) != null)
                .findFirst()
                .orElse(places.getFirst());
        return move(from, value, place, id);
    }

    /** The offset under a key after the moves so far. Null if there is none, or if it belongs to another topic. */
    private @Nullable OffsetCommitValue offsetOfTopic(OffsetCommitKey key, Uuid id) {
        OffsetCommitValue value = moved.containsKey(key)
                ? moved.get(key)
                : store.offset(key.group(), new TopicPartition(key.topic(), key.partition()));
        return value != null && topicId(image, key.topic(), value).equals(id) ? value : null;
    }

    /**
     * Clients commit only under the name of a topic, so the offset under its {@link KeptTopicName} is never the later one. Timestamps come from
     * the clocks of different brokers. They decide only between the names of a topic that was restored under another one.
     */
    private static boolean isLater(
            OffsetCommitKey from, OffsetCommitValue value, OffsetCommitKey to, OffsetCommitValue present) {
        if (KeptTopicName.matches(from.topic()) && !KeptTopicName.matches(to.topic())) {
            return false;
        }
        return (!KeptTopicName.matches(from.topic()) && to.topic().equals(KeptTopicName.of(value.topicId())))
                || present.commitTimestampMs() < value.commitTimestampMs();
    }

    /** The current id of the topic for which an offset was committed. Zeros if it is unknown. */
    static Uuid topicId(ClusterImage image, String name, OffsetCommitValue value) {
        DeletedTopics deleted = image.deleted();
        if (KeptTopicName.matches(name)) {
            return deleted.currentId(KeptTopicName.topicId(name));
        }
        if (!value.topicId().equals(Uuid.ZERO_UUID)) {
            return deleted.currentId(value.topicId());
        }
        return deleted.idsOnceNamed(name).stream()
                .flatMap(id -> deleted.deletionsOf(id).stream())
                .filter(deletion -> !deletion.awaitsAdoption()
                        && deletion.name().equals(name)
                        && deletion.timeMs() >= value.commitTimestampMs())
                .min(Comparator.comparingLong(Deletion::timeMs))
                .map(deletion -> deleted.currentId(deletion.topicId()))
                .orElse(Uuid.ZERO_UUID);
    }

    static OffsetCommitValue withTopicId(OffsetCommitValue value, Uuid id) {
        return new OffsetCommitValue(
                value.offset(),
                value.leaderEpoch(),
                value.metadata(),
                value.commitTimestampMs(),
                value.expireTimestampMs(),
                id);
    }
}
