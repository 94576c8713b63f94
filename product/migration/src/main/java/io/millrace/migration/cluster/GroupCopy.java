package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/** Copies the offsets of groups. A group that has moved to the target keeps the progress that it has made there. */
public final class GroupCopy {
    private final Admin admin;
    private final PolicyWrites writes;
    private final TransferWarnings warnings;
    private final Map<String, GroupPositions> copied = new HashMap<>();
    private boolean keepsOffsets;

    public GroupCopy(Admin admin, PolicyWrites writes, TransferWarnings warnings) {
        this.admin = admin;
        this.writes = writes;
        this.warnings = warnings;
    }

    /** Sets the offsets of a group, also where the target has later ones. Returns false if the target refuses them. */
    public boolean overwrite(GroupPositions group) {
        return RequestRetries.call(() -> tryCommit(group, group::offsets));
    }

    /** Leaves the offsets that groups have in the target. One that is behind the source's may have been reset on purpose. */
    void keepOffsets() {
        keepsOffsets = true;
    }

    void copy(List<GroupPositions> groups) {
        for (GroupPositions group : groups) {
            if (!group.equals(copied.get(group.group()))
                    && RequestRetries.call(() -> tryCommit(group, () -> changes(group)))) {
                copied.put(group.group(), group);
                warnings.resolve(subject(group));
            }
        }
    }

    /**
     * Starts a share group at offset 0 in those of its partitions in which the target has no start offset. Its real offsets have to wait
     * for the records, or it would skip new ones after an unfinished copy.
     */
    void startAtBeginning(GroupPositions group) {
        RequestRetries.call(() -> tryCommit(group, () -> {
            Set<TopicPartition> present = inTarget(group).keySet();
            return group.offsets().keySet().stream()
                    .filter(partition -> !present.contains(partition))
                    .collect(Collectors.toMap(partition -> partition, _ -> new OffsetAndMetadata(0)));
        }));
    }

    Map<TopicPartition, OffsetAndMetadata> copiedOffsets(String group, Predicate<TopicPartition> filter) {
        return Optional.ofNullable(copied.get(group))
                .map(all -> all.only(filter).offsets())
                .orElse(Map.of());
    }

    /** Whether the target has these offsets, or later ones. */
    boolean hasCopied(List<GroupPositions> groups) {
        return groups.stream().allMatch(group -> group.equals(copied.get(group.group())));
    }

    private boolean tryCommit(GroupPositions group, Supplier<Map<TopicPartition, OffsetAndMetadata>> changes) {
        try {
            for (var piece : Pieces.of(
                    changes.get().entrySet(),
                    change -> change.getKey().topic().length()
                            + group.group().length()
                            + change.getValue().metadata().length())) {
                commit(group, piece);
            }
            return true;
        } catch (UnknownMemberIdException | GroupNotEmptyException | RebalanceInProgressException e) {
            warnings.addOmission(
                    subject(group),
                    subject(group)
                            + " has members in the target, so its latest offsets are not copied. They may read some records again. To copy the offsets, stop the members.");
            return false;
        } catch (GroupAuthorizationException
                | GroupIdNotFoundException
                | InvalidGroupIdException
                | OffsetMetadataTooLarge
                | InvalidCommitOffsetSizeException e) {
            warnings.addOmission(
                    subject(group), "The target rejects the offsets of group " + group.group() + ": " + e.getMessage());
            return false;
        }
    }

    private static String subject(GroupPositions group) {
        return "Group " + group.group();
    }

    private void commit(GroupPositions group, List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets) {
        if (group.share()) {
            await(writes.setStartOffsets(
                    group.group(),
                    offsets.stream()
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, start -> start.getValue().offset()))));
        } else {
            await(writes.commitOffsets(
                    group.group(), offsets.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> inTarget(GroupPositions group) {
        return GroupPositions.read(admin, List.of(group.group()), group.share())
                .getFirst()
                .offsets();
    }

    private Map<TopicPartition, OffsetAndMetadata> changes(GroupPositions group) {
        Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>(group.offsets());
        Map<TopicPartition, OffsetAndMetadata> before =
                copied.getOrDefault(group.group(), group).offsets();
        inTarget(group).forEach((partition, present) -> {
            changes.remove(partition, present);
            OffsetAndMetadata wanted = changes.get(partition);
            if (wanted != null && present.offset() > wanted.offset() && !present.equals(before.get(partition))) {
                changes.remove(partition);
                warnings.add(
                        "Group " + group.group()
                                + " is further in the target than in the source, and keeps those offsets. 'millrace group reset GROUP --from START' changes them.");
            } else if (wanted != null && keepsOffsets && !(group.share() && present.offset() == 0)) {
                // A share group at 0 may come from startAtBeginning in a run that was interrupted.
                changes.remove(partition);
                warnings.add(
                        "Group " + group.group()
                                + " keeps its earlier offsets in the target, and may read some records again. 'millrace group reset GROUP --from START' changes them.");
            }
        });
        return changes;
    }
}
