package io.millrace.standby.director;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.millrace.api.restore.TakeCutCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.client.AdminResponses;
import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.GroupCopy;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.standby.machine.ClusterCut;
import io.millrace.standby.machine.GroupEdit;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.SavedCut;
import io.millrace.standby.machine.Step;
import io.millrace.standby.operation.ReadFinishedJobsOperation.Queue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes cuts, stores the saved one, and changes the groups of this cluster. Used by the director's thread. */
final class GroupSteps {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSteps.class);

    private final Clusters clusters;
    private final FinishedJobs jobs;

    /** Knows when the next renewal is due. */
    private final Supplier<ClusterCopy> renewals;

    GroupSteps(Clusters clusters, ShareStateStore queues) {
        this.clusters = clusters;
        this.jobs = new FinishedJobs(clusters, queues);
        this.renewals = Suppliers.memoize(clusters::newCopy);
    }

    private Admin admin() {
        return clusters.own().admin();
    }

    ClusterCut takeCut(Step.Side side, List<String> topicIds) {
        TakeCutCall.Cut cut;
        try {
            cut = clusters.of(side)
                    .admin()
                    .call(TakeCutCall.TYPE, new TakeCutCall.Request(topicIds, side == Step.Side.OWN));
        } catch (OperationNotAttemptedException e) {
            throw new MigrationException(
                    (side == Step.Side.OTHER
                                    ? "Records are copied, but the offsets of groups wait for a partition of the primary. "
                                    : "The offsets of groups wait for a partition of this cluster. ")
                            + e.getMessage(),
                    e);
        }
        Map<Queue, List<StateBatch>> finished = jobs.read(side, cut.groups());
        return new ClusterCut(
                cut.ends(),
                cut.groups().stream()
                        .map(group -> new GroupProgress(
                                group.name(),
                                group.isShareGroup(),
                                group.positions().stream()
                                        .collect(Collectors.toMap(
                                                TakeCutCall.Position::partition,
                                                position -> new GroupProgress.Position(
                                                        position.offset(),
                                                        position.metadata(),
                                                        finished.getOrDefault(
                                                                new Queue(group.name(), position.partition()),
                                                                List.of()))))))
                        .toList());
    }

    /** Leaves out the groups whose coordinator is not available. They cannot commit. */
    List<GroupProgress> list(Step.Side side) {
        Admin admin = clusters.of(side).admin();
        Map<Boolean, List<String>> byShare =
                AdminResponses.await(admin.listGroups(new ListGroupsOptions().timeoutMs(LogSteps.READ_TIMEOUT_MS))
                                .valid())
                        .stream()
                        .collect(Collectors.partitioningBy(
                                group -> group.type().equals(Optional.of(GroupType.SHARE)),
                                Collectors.mapping(GroupListing::groupId, Collectors.toList())));
        var reader = new OffsetReader(admin).withTimeoutMs(LogSteps.READ_TIMEOUT_MS);
        return Stream.concat(
                        read(
                                reader.requestCommitted(byShare.getOrDefault(false, List.of())),
                                false,
                                committed -> new GroupProgress.Position(
                                        committed.offset(), committed.metadata(), List.of())),
                        read(
                                reader.requestShareStates(byShare.getOrDefault(true, List.of())),
                                true,
                                start -> new GroupProgress.Position(start.startOffset(), "", List.of())))
                .toList();
    }

    private static <T> Stream<GroupProgress> read(
            Map<String, KafkaFuture<Map<TopicPartition, T>>> responses,
            boolean isShare,
            Function<T, GroupProgress.Position> position) {
        return responses.entrySet().stream().flatMap(response -> {
            try {
                Map<TopicPartition, GroupProgress.Position> positions = new HashMap<>();
                AdminResponses.await(response.getValue()).forEach((partition, state) -> {
                    if (state != null && position.apply(state).offset() >= 0) {
                        positions.put(partition, position.apply(state));
                    }
                });
                return Stream.of(new GroupProgress(response.getKey(), isShare, positions));
            } catch (RetriableException | GroupIdNotFoundException e) {
                LOG.debug("Cannot read the group {}", response.getKey(), e);
                return Stream.empty();
            }
        });
    }

    /** An offset's metadata is the time of the cut. Its leader epoch is the number of unstable offsets, which version 1.2 neither sets nor reads. */
    SavedCut savedCut() {
        Map<TopicPartition, SavedCut.Point> points = new HashMap<>();
        long timeMs = StandbyStatus.UNKNOWN;
        for (var each : new OffsetReader(admin()).committed(SavedCut.GROUP).entrySet()) {
            OffsetAndMetadata saved = each.getValue();
            if (saved.metadata().matches("\\d{1,18}")) {
                points.put(
                        each.getKey(),
                        new SavedCut.Point(
                                saved.offset(),
                                saved.leaderEpoch()
                                        .map(unstable -> saved.offset() - unstable)
                                        .orElse(StandbyStatus.UNKNOWN)));
                timeMs = Math.max(timeMs, Long.parseLong(saved.metadata()));
            }
        }
        return new SavedCut(points, timeMs);
    }

    void save(SavedCut changes) {
        Map<TopicPartition, OffsetAndMetadata> offsets = Maps.transformValues(
                changes.points(),
                point -> new OffsetAndMetadata(
                        point.end(),
                        Optional.of(point.end() - point.stable())
                                .filter(unstable -> point.stable() >= 0 && unstable <= Integer.MAX_VALUE)
                                .map(Long::intValue),
                        Long.toString(changes.timeMs())));
        AdminResponses.await(admin().alterConsumerGroupOffsets(SavedCut.GROUP, new HashMap<>(offsets))
                .all());
    }

    void deleteSavedCut() {
        try {
            AdminResponses.await(clusters.changes.deleteGroup(SavedCut.GROUP));
        } catch (GroupIdNotFoundException neverSaved) {
            LOG.debug("No cut is stored", neverSaved);
        }
    }

    /** Returns the groups that have refused. */
    List<String> edit(List<GroupEdit> edits) {
        Set<String> refused = new TreeSet<>();
        for (GroupEdit edit : edits) {
            GroupProgress group = edit.set();
            boolean isDeleted = tryDelete(edit);
            var copy = new GroupCopy(admin(), clusters.changes, clusters.warnings);
            boolean isSet = copy.overwrite(positions(group)) || (freeName(group) && copy.overwrite(positions(group)));
            if (isSet) {
                jobs.write(group);
            }
            if (!isDeleted || !isSet) {
                refused.add(group.name());
            }
        }
        return List.copyOf(refused);
    }

    /**
     * Consumers that commit nothing have a group here, whose name the primary can give to a queue. They lose that name, because the primary may
     * be lost before they stop.
     */
    private boolean freeName(GroupProgress wanted) {
        if (hasOffsets(wanted.name())) {
            return false;
        }
        if (wanted.isShare()) {
            removeMembers(List.of(wanted.name()));
        }
        return deleteIfEmpty(wanted.name());
    }

    void deleteUnused(List<String> groups) {
        groups.stream().filter(name -> !hasOffsets(name)).forEach(this::deleteIfEmpty);
    }

    private boolean deleteIfEmpty(String group) {
        try {
            AdminResponses.await(clusters.changes.deleteGroup(group));
            return true;
        } catch (GroupIdNotFoundException | GroupNotEmptyException absentOrUsed) {
            return false;
        }
    }

    private boolean hasOffsets(String group) {
        var offsets = new OffsetReader(admin());
        return hasAny(() -> offsets.committed(group)) || hasAny(() -> offsets.shareStates(group));
    }

    private static boolean hasAny(Supplier<Map<TopicPartition, ?>> offsets) {
        try {
            return !offsets.get().isEmpty();
        } catch (GroupIdNotFoundException ofOtherType) {
            return false;
        }
    }

    private boolean tryDelete(GroupEdit edit) {
        if (edit.deleted().isEmpty()) {
            return true;
        }
        String name = edit.set().name();
        var offsets = new OffsetReader(admin());
        try {
            if (edit.set().isShare()) {
                AdminResponses.await(clusters.changes.deleteStartOffsets(
                        name, edit.deleted().stream().map(TopicPartition::topic).collect(Collectors.toSet())));
            } else {
                for (List<TopicPartition> piece : Pieces.of(edit.deleted())) {
                    AdminResponses.await(clusters.changes.deleteOffsets(name, piece));
                }
            }
            if (edit.set().positions().isEmpty()
                    && (edit.set().isShare()
                            ? offsets.shareStates(name).isEmpty()
                            : offsets.committed(name).isEmpty())) {
                AdminResponses.await(clusters.changes.deleteGroup(name));
            }
            return true;
        } catch (GroupIdNotFoundException expired) {
            return true;
        } catch (GroupSubscribedToTopicException | GroupNotEmptyException hasMembers) {
            return false;
        }
    }

    private static GroupPositions positions(GroupProgress group) {
        return new GroupPositions(
                group.name(),
                group.isShare(),
                new HashMap<>(Maps.transformValues(
                        group.positions(), position -> new OffsetAndMetadata(position.offset(), position.metadata()))));
    }

    /** Only consumer groups allow it. A list of the groups spares a request for each one without members. */
    void removeMembers(List<String> groups) {
        Set<String> names = Set.copyOf(groups);
        AdminResponses.await(admin().listGroups(ListGroupsOptions.forConsumerGroups())
                        .all())
                .stream()
                .filter(group ->
                        names.contains(group.groupId()) && !group.groupState().equals(Optional.of(GroupState.EMPTY)))
                .forEach(group -> removeMembers(group.groupId()));
    }

    private void removeMembers(String group) {
        try {
            AdminResponses.await(
                    admin().removeMembersFromConsumerGroup(group, new RemoveMembersFromConsumerGroupOptions())
                            .all());
        } catch (KafkaException | IllegalArgumentException e) {
            LOG.debug("Cannot remove the members of the group {}", group, e);
        }
    }

    void renew(List<GroupProgress> groups) {
        renewals.get()
                .renewOffsets(new ClusterSnapshot(
                        List.of(),
                        List.of(),
                        groups.stream().map(GroupSteps::positions).toList(),
                        ClusterPolicies.NONE));
    }
}
