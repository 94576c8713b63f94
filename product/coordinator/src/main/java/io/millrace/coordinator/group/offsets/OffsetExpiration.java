package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Deletes offsets whose retention time has passed, and groups that have neither offsets nor members (KIP-211). */
public record OffsetExpiration(GroupConfig config) {

    /**
     * Returns tombstones for all expired offsets and groups of a shard. Offsets that an open transaction can still
     * change do not expire.
     */
    public List<GroupRecord> tombstones(GroupStore store, long nowMs) {
        List<GroupRecord> tombstones = new ArrayList<>();
        Set<String> groupsWithPendingOffsets = store.pendingOffsets().keys().stream()
                .map(OffsetCommitKey::group)
                .collect(Collectors.toSet());
        for (Group group : store.groups()) {
            boolean hasOffsets = expireOffsets(store, group, nowMs, tombstones);
            if (!hasOffsets && group.isUnused() && !groupsWithPendingOffsets.contains(group.groupId())) {
                tombstones.addAll(group.tombstones());
            }
        }
        return tombstones;
    }

    /** Adds tombstones for the expired offsets of a group. Returns whether it has other offsets. */
    private boolean expireOffsets(GroupStore store, Group group, long nowMs, List<GroupRecord> tombstones) {
        Predicate<String> subscription = group.subscription();
        AtomicBoolean hasOtherOffsets = new AtomicBoolean();
        store.forEachOffset(group.groupId(), (partition, value) -> {
            if (isExpired(group, value, nowMs)
                    && !subscription.test(partition.topic())
                    && !store.hasPendingOffset(group.groupId(), partition)) {
                tombstones.add(OffsetTombstones.of(group.groupId(), partition));
            } else {
                hasOtherOffsets.set(true);
            }
        });
        return hasOtherOffsets.get();
    }

    private boolean isExpired(Group group, OffsetCommitValue value, long nowMs) {
        OptionalLong retentionStartMs = group.retentionStartMs(value);
        if (retentionStartMs.isEmpty()) {
            return false;
        }
        return value.expireTimestampMs() == OffsetCommitValue.NONE
                ? nowMs - retentionStartMs.getAsLong() >= config.offsetsRetentionMs()
                : nowMs >= value.expireTimestampMs();
    }
}
