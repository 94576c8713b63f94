package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.config.keys.BrokerConfigs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;

/**
 * Commits the copied offsets of consumer groups again before they expire. In the target these groups have no members, so only a commit
 * keeps their offsets. Used by one thread.
 */
final class OffsetRenewal {
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(10);
    private static final Duration RETENTION_MIN = Duration.ofMinutes(1);
    private static final int RENEWALS_PER_RETENTION = 4;

    private final Admin admin;
    private final PolicyWrites writes;
    private final TransferWarnings warnings;
    private long dueNanos = System.nanoTime();

    OffsetRenewal(Admin admin, PolicyWrites writes, TransferWarnings warnings) {
        this.admin = admin;
        this.writes = writes;
        this.warnings = warnings;
    }

    /**
     * Chooses the offsets to commit. It moves no offset, and leaves those alone that the group has advanced in the target.
     *
     * @param copied what this run has copied. It comes back if it has expired meanwhile
     */
    static Map<TopicPartition, OffsetAndMetadata> toRenew(
            GroupPositions source, Map<TopicPartition, OffsetAndMetadata> copied, GroupPositions target) {
        Map<TopicPartition, OffsetAndMetadata> renewed = new HashMap<>();
        source.offsets().forEach((partition, wanted) -> {
            OffsetAndMetadata present = target.offsets().getOrDefault(partition, copied.get(partition));
            if (present != null && present.offset() <= wanted.offset()) {
                renewed.put(partition, present);
            }
        });
        return renewed;
    }

    /** @param groups those that the source had when it last answered */
    void renewIfDue(List<GroupPositions> groups, Function<String, Map<TopicPartition, OffsetAndMetadata>> copied) {
        long startNanos = System.nanoTime();
        if (startNanos - dueNanos < 0) {
            return;
        }
        Map<String, GroupPositions> byName = groups.stream()
                .filter(group -> !group.share())
                .collect(Collectors.toMap(GroupPositions::group, group -> group));
        if (byName.isEmpty()) {
            return;
        }
        for (List<String> piece : Pieces.of(byName.keySet())) {
            List<Map.Entry<String, KafkaFuture<Void>>> commits = new ArrayList<>();
            for (GroupPositions present : read(piece)) {
                String group = present.group();
                var offsets = toRenew(Objects.requireNonNull(byName.get(group)), copied.apply(group), present);
                for (var part : Pieces.of(
                        offsets.entrySet(),
                        each -> each.getKey().topic().length()
                                + group.length()
                                + each.getValue().metadata().length())) {
                    var request = part.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
                    commits.add(Map.entry(group, writes.commitOffsets(group, request)));
                }
            }
            commits.forEach(commit -> awaitCommit(commit.getKey(), commit.getValue()));
        }
        dueNanos = startNanos + Math.min(INTERVAL_MAX.toNanos(), retention().toNanos() / RENEWALS_PER_RETENTION);
    }

    /** Leaves out the groups that the target does not show to this user. The copy of their offsets has reported them. */
    private List<GroupPositions> read(List<String> groups) {
        try {
            return RequestRetries.call(() -> GroupPositions.read(admin, groups, false));
        } catch (AuthorizationException | GroupIdNotFoundException | InvalidGroupIdException e) {
            return groups.size() == 1
                    ? List.of()
                    : groups.stream()
                            .flatMap(group -> read(List.of(group)).stream())
                            .toList();
        }
    }

    private void awaitCommit(String group, KafkaFuture<Void> commit) {
        try {
            await(commit);
        } catch (UnknownMemberIdException | RebalanceInProgressException hasMembers) {
            // The group has moved to the target, and its members keep the offsets.
        } catch (RetriableException e) {
            throw e;
        } catch (ApiException e) {
            warnings.add("Cannot commit the offsets of group " + group + " again, so they may expire in the target: "
                    + e.getMessage());
        }
    }

    /** The shortest offsets.retention.minutes of the brokers, or the shortest possible one if the user may not read it. */
    private Duration retention() {
        try {
            return await(admin.describeCluster().nodes()).stream()
                    .map(node -> new ResourceReader(admin)
                            .brokerConfig(node.id())
                            .get(BrokerConfigs.OFFSETS_RETENTION_MINUTES))
                    .map(entry -> Duration.ofMinutes(Long.parseLong(entry.value())))
                    .min(Comparator.naturalOrder())
                    .orElse(RETENTION_MIN);
        } catch (AuthorizationException notAllowed) {
            return RETENTION_MIN;
        }
    }
}
