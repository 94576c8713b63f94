package io.millrace.coordinator.group.shard;

import io.millrace.coordinator.Admission;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.CoordinatorShard;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.Timer;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.AssignmentTooLarge;
import io.millrace.coordinator.group.GroupShardCommand.ChangeSharePartitions;
import io.millrace.coordinator.group.GroupShardCommand.CommitInTransaction;
import io.millrace.coordinator.group.GroupShardCommand.CommitOffsets;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerDescribe;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerGroupCheck;
import io.millrace.coordinator.group.GroupShardCommand.ConsumerHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Delete;
import io.millrace.coordinator.group.GroupShardCommand.DeleteOffsets;
import io.millrace.coordinator.group.GroupShardCommand.Describe;
import io.millrace.coordinator.group.GroupShardCommand.EndTransaction;
import io.millrace.coordinator.group.GroupShardCommand.ExpireOffsets;
import io.millrace.coordinator.group.GroupShardCommand.FetchOffsets;
import io.millrace.coordinator.group.GroupShardCommand.FindSharePartitions;
import io.millrace.coordinator.group.GroupShardCommand.Heartbeat;
import io.millrace.coordinator.group.GroupShardCommand.Join;
import io.millrace.coordinator.group.GroupShardCommand.JoinTimeout;
import io.millrace.coordinator.group.GroupShardCommand.Leave;
import io.millrace.coordinator.group.GroupShardCommand.ListAll;
import io.millrace.coordinator.group.GroupShardCommand.ListPendingOffsets;
import io.millrace.coordinator.group.GroupShardCommand.Loaded;
import io.millrace.coordinator.group.GroupShardCommand.SessionTimeout;
import io.millrace.coordinator.group.GroupShardCommand.ShareDescribe;
import io.millrace.coordinator.group.GroupShardCommand.ShareGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.ShareHeartbeat;
import io.millrace.coordinator.group.GroupShardCommand.StreamsDescribe;
import io.millrace.coordinator.group.GroupShardCommand.StreamsGroupCheckDue;
import io.millrace.coordinator.group.GroupShardCommand.StreamsHeartbeatRequest;
import io.millrace.coordinator.group.GroupShardCommand.Sync;
import io.millrace.coordinator.group.GroupShardCommand.SyncTimeout;
import io.millrace.coordinator.group.GroupShardCommand.TopicsChanged;
import io.millrace.coordinator.group.GroupShardCommand.TopicsDeleted;
import io.millrace.coordinator.group.classic.ClassicGroupResponses;
import io.millrace.coordinator.group.classic.ClassicRebalance;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.offsets.DeletedTopicOffsets;
import io.millrace.coordinator.group.offsets.OffsetCommit;
import io.millrace.coordinator.group.offsets.OffsetDelete;
import io.millrace.coordinator.group.offsets.OffsetExpiration;
import io.millrace.coordinator.group.offsets.OffsetFetch;
import io.millrace.coordinator.group.offsets.OffsetRequestValidation;
import io.millrace.coordinator.group.offsets.TxnOffsetCommit;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.type.ClassicGroupHandler;
import io.millrace.coordinator.group.type.ConsumerGroupHandler;
import io.millrace.coordinator.group.type.GroupTypeHandler;
import io.millrace.coordinator.group.type.ProtocolMigration;
import io.millrace.coordinator.group.type.ShareGroupHandler;
import io.millrace.coordinator.group.type.StreamsGroupHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group coordinator for one partition of {@code __consumer_offsets}. Finds the group of a command and passes both
 * to the class that serves the command. Used by the thread of the shard.
 */
public final class GroupCoordinatorShard implements CoordinatorShard<GroupShardCommand, GroupShardChange> {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordinatorShard.class);
    private static final long DELETED_TOPICS_CHECK_MS = 1_000;

    private final GroupConfig config;
    private final GroupStore store;
    private final GroupContextSource contextSource;
    private final ClassicGroupHandler classicGroups;
    private final ConsumerGroupHandler consumerGroups;
    private final ShareGroupHandler shareGroups;
    private final StreamsGroupHandler streamsGroups;
    /** The handlers of all group types. */
    private final List<GroupTypeHandler> handlers;

    private final OffsetCommit offsetCommit;
    private final TxnOffsetCommit txnOffsetCommit;
    private final OffsetFetch offsetFetch;
    private final OffsetExpiration offsetExpiration;

    /** @param contextSource supplies the topics and configuration for consumer groups */
    public GroupCoordinatorShard(GroupConfig config, UndoLog undo, GroupContextSource contextSource) {
        this.config = config;
        this.store = new GroupStore(undo);
        this.contextSource = contextSource;
        ClassicRebalance rebalance = new ClassicRebalance(config);
        this.classicGroups = new ClassicGroupHandler(store, config, rebalance);
        this.consumerGroups = new ConsumerGroupHandler(store, contextSource, new ProtocolMigration(config, rebalance));
        this.shareGroups = new ShareGroupHandler(store, contextSource, config.share());
        this.streamsGroups = new StreamsGroupHandler(store, contextSource, config.streams());
        this.handlers = List.of(classicGroups, consumerGroups, shareGroups, streamsGroups);
        OffsetRequestValidation validation = new OffsetRequestValidation(contextSource);
        this.offsetCommit = new OffsetCommit(config, validation, contextSource.image());
        this.txnOffsetCommit = new TxnOffsetCommit(offsetCommit, validation);
        this.offsetFetch = new OffsetFetch(store, validation, contextSource.image());
        this.offsetExpiration = new OffsetExpiration(config);
    }

    public GroupStore store() {
        return store;
    }

    @Override
    public CoordinatorResult<GroupShardCommand, GroupShardChange> decide(GroupShardCommand command, Timestamps now) {
        return switch (command) {
            case Join join -> join(join, now);
            case Sync sync -> sync(sync, now);
            case Heartbeat heartbeat -> heartbeat(heartbeat, now);
            case Leave leave -> leave(leave, now);
            case ConsumerHeartbeat heartbeat -> consumerGroups.heartbeat(heartbeat, now);
            case ShareHeartbeat heartbeat -> shareGroups.heartbeat(heartbeat, now);
            case StreamsHeartbeatRequest heartbeat -> streamsGroups.heartbeat(heartbeat, now);

            case CommitOffsets commit ->
                offsetCommit.commit(store.group(commit.request().groupId()), commit, now);
            case CommitInTransaction commit ->
                txnOffsetCommit.commit(store.group(commit.request().groupId()), commit, now);
            case EndTransaction ending -> endTransaction(ending);
            case FetchOffsets fetch ->
                GroupResults.reply(fetch.replyHandle(), offsetFetch.fetch(fetch.request(), fetch.requireStable()));
            case DeleteOffsets delete -> OffsetDelete.delete(store, delete);

            case Describe describe ->
                GroupResults.reply(
                        describe.replyHandle(),
                        DescribeGroups.describe(
                                store.group(describe.groupId()),
                                describe.groupId(),
                                describe.client().apiVersion()));
            case ConsumerDescribe describe ->
                GroupResults.reply(describe.replyHandle(), consumerGroups.describe(describe.groupId()));
            case ShareDescribe describe ->
                GroupResults.reply(describe.replyHandle(), shareGroups.describe(describe.groupId()));
            case StreamsDescribe describe ->
                GroupResults.reply(describe.replyHandle(), streamsGroups.describe(describe.groupId()));
            case FindSharePartitions find ->
                GroupResults.reply(find.replyHandle(), shareGroups.partitions(find.groupId()));
            case ChangeSharePartitions change -> shareGroups.changePartitions(change);
            case ListAll list -> GroupResults.reply(list.replyHandle(), ListGroups.list(store, list));
            case ListPendingOffsets list ->
                GroupResults.reply(
                        list.replyHandle(),
                        new ShardList<>(Errors.NONE, store.pendingOffsets().of(list.producerIds())));
            case Delete delete -> DeleteGroups.delete(store, delete);

            case SessionTimeout timeout -> classicGroups.onSessionTimeout(timeout, now);
            case JoinTimeout timeout -> classicGroups.onJoinTimeout(timeout, now);
            case SyncTimeout timeout -> classicGroups.onSyncTimeout(timeout, now);
            case AssignmentTooLarge event -> classicGroups.onAssignmentTooLarge(event, now);
            case ConsumerGroupCheck check -> consumerGroups.onCheck(check, now);
            case ShareGroupCheckDue check -> shareGroups.onCheck(check, now);
            case StreamsGroupCheckDue check -> streamsGroups.onCheck(check, now);

            case TopicsChanged changed ->
                GroupResults.merge(handlers.stream()
                        .map(handler -> handler.onTopicsChanged(changed.topics(), now))
                        .toList());
            case TopicsDeleted deleted -> onTopicsDeleted(deleted.topics(), now);
            case Loaded loaded -> onLoaded(now);
            case ExpireOffsets expire -> expireOffsets(now);
        };
    }

    /** A consumer group or streams group without members becomes a classic group. */
    private CoordinatorResult<GroupShardCommand, GroupShardChange> join(Join command, Timestamps now) {
        return switch (store.group(command.request().groupId())) {
            case ClassicGroup group -> classicGroups.join(group, command, now);
            case ConsumerGroup group when group.isEmpty() -> classicGroups.joinEmptyGroup(group, command, now);
            case ConsumerGroup group -> consumerGroups.join(group, command, now);
            case StreamsGroup group when group.isEmpty() -> classicGroups.joinEmptyGroup(group, command, now);
            case ShareGroup _, StreamsGroup _ -> inconsistentProtocol(command);
            case null -> classicGroups.join(null, command, now);
        };
    }

    private static CoordinatorResult<GroupShardCommand, GroupShardChange> inconsistentProtocol(Join command) {
        return GroupResults.reply(
                command.replyHandle(),
                ClassicGroupResponses.joinError(command.request().memberId(), Errors.INCONSISTENT_GROUP_PROTOCOL));
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> sync(Sync command, Timestamps now) {
        return switch (store.group(command.request().groupId())) {
            case ClassicGroup group -> classicGroups.sync(group, command, now);
            case ConsumerGroup group -> consumerGroups.sync(group, command, now);
            case ShareGroup _, StreamsGroup _ -> classicGroups.sync(null, command, now);
            case null -> classicGroups.sync(null, command, now);
        };
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> heartbeat(Heartbeat command, Timestamps now) {
        return switch (store.group(command.request().groupId())) {
            case ClassicGroup group -> classicGroups.heartbeat(group, command, now);
            case ConsumerGroup group -> consumerGroups.heartbeat(group, command, now);
            case ShareGroup _, StreamsGroup _ -> classicGroups.heartbeat(null, command, now);
            case null -> classicGroups.heartbeat(null, command, now);
        };
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> leave(Leave command, Timestamps now) {
        return switch (store.group(command.request().groupId())) {
            case ClassicGroup group -> classicGroups.leave(group, command, now);
            case ConsumerGroup group -> consumerGroups.leave(group, command, now);
            case ShareGroup _, StreamsGroup _ -> classicGroups.leave(null, command, now);
            case null -> classicGroups.leave(null, command, now);
        };
    }

    private static CoordinatorResult<GroupShardCommand, GroupShardChange> endTransaction(EndTransaction command) {
        return GroupResults.atomic(
                List.of(new GroupShardChange.TransactionEnded(command.end())), command.replyHandle(), Errors.NONE);
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> onTopicsDeleted(List<String> names, Timestamps now) {
        DeletedTopicOffsets offsets =
                new DeletedTopicOffsets(store, contextSource.image().get(), names);
        List<GroupRecord> records = offsets.records();
        return new CoordinatorResult<>(
                GroupResults.logged(records),
                List.of(),
                offsets.waitsForTransactions() ? List.of(nextDeletedTopicsCheck(names, now)) : List.of(),
                false);
    }

    private static Timer<GroupShardCommand> nextDeletedTopicsCheck(List<String> names, Timestamps now) {
        return new Timer<>(now.steadyMs() + DELETED_TOPICS_CHECK_MS, new TopicsDeleted(names));
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> expireOffsets(Timestamps now) {
        return new CoordinatorResult<>(
                GroupResults.logged(offsetExpiration.tombstones(store, now.expiryMs())),
                List.of(),
                List.of(nextExpiration(now)),
                false);
    }

    private Timer<GroupShardCommand> nextExpiration(Timestamps now) {
        return new Timer<>(now.steadyMs() + config.retentionCheckIntervalMs(), new ExpireOffsets());
    }

    private CoordinatorResult<GroupShardCommand, GroupShardChange> onLoaded(Timestamps now) {
        List<CoordinatorResult<GroupShardCommand, GroupShardChange>> results = new ArrayList<>();
        results.add(onTopicsDeleted(List.of(), now));
        handlers.forEach(handler -> results.add(handler.onLoaded(now)));
        results.add(new CoordinatorResult<>(List.of(), List.of(), List.of(nextExpiration(now)), false));
        return GroupResults.merge(results);
    }

    @Override
    public void replay(GroupShardChange change) {
        if (LOG.isDebugEnabled() && change instanceof GroupShardChange.InMemory inMemory) {
            logStateChange(store.group(inMemory.group().groupId()), inMemory.group());
        }
        store.replay(change);
    }

    private static void logStateChange(@Nullable Group before, Group after) {
        if (before == null || !before.stateName().equals(after.stateName())) {
            LOG.debug("{} group {} is now in state {}", after.typeName(), after.groupId(), after.stateName());
        }
    }

    @Override
    public Optional<Admission> admission(GroupShardCommand command) {
        return GroupAdmission.of(store, command);
    }

    @Override
    public GroupShardCommand postponed(GroupShardCommand timerCommand) {
        return GroupAdmission.postponed(timerCommand);
    }

    @Override
    public boolean isObsolete(GroupShardCommand timerCommand) {
        return GroupMembership.isObsolete(store, timerCommand);
    }

    @Override
    public Optional<GroupShardCommand> afterTooLarge(GroupShardCommand command) {
        return command instanceof Sync sync
                ? Optional.of(new AssignmentTooLarge(
                        sync.request().groupId(), sync.request().generationId()))
                : Optional.empty();
    }

    @Override
    public List<Timer<GroupShardCommand>> timers(Timestamps now) {
        List<Timer<GroupShardCommand>> timers = new ArrayList<>();
        handlers.forEach(handler -> timers.addAll(handler.timers()));
        timers.add(nextExpiration(now));
        if (!contextSource.image().get().deleted().isEmpty()) {
            timers.add(nextDeletedTopicsCheck(List.of(), now)); // the append of moved offsets may have failed
        }
        return timers;
    }
}
