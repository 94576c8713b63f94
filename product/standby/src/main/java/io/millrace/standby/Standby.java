package io.millrace.standby;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.broker.access.CopyGuard;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.operation.Operation;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.replication.Replicas;
import io.millrace.standby.director.CopyChanges;
import io.millrace.standby.director.Director;
import io.millrace.standby.machine.StandbyStateMachine;
import io.millrace.standby.machine.StatusReport;
import io.millrace.standby.operation.AnnounceRoleOperation;
import io.millrace.standby.operation.AwaitLinkOperation;
import io.millrace.standby.operation.CheckOwnLoginOperation;
import io.millrace.standby.operation.CheckWayBackOperation;
import io.millrace.standby.operation.CountCopyOperation;
import io.millrace.standby.operation.CreateStandbyOperation;
import io.millrace.standby.operation.DescribeEarlierCompactionOperation;
import io.millrace.standby.operation.DescribePrimaryOperation;
import io.millrace.standby.operation.DescribeReadOnlyOperation;
import io.millrace.standby.operation.DescribeStandbyOperation;
import io.millrace.standby.operation.ProbeClusterOperation;
import io.millrace.standby.operation.PromoteStandbyOperation;
import io.millrace.standby.operation.PurgeCopyOperation;
import io.millrace.standby.operation.ReadFinishedJobsOperation;
import io.millrace.standby.records.CompactionChanges;
import io.millrace.standby.records.LeaderCopies;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Starts and ends this broker's work for the link in the metadata. Unless the cluster is or was a standby, it has no thread and no connection. Safe for any thread. */
public final class Standby implements AutoCloseable {
    private final int brokerId;
    private final MetadataLog metadata;
    private final EffectiveConfig config;
    private final Replicas replicas;
    private final ShareStateStore queues;
    private Optional<StandbyLink> link = Optional.empty();
    private Optional<LeaderCopies> copies = Optional.empty();
    private Optional<Director> director = Optional.empty();
    private boolean isClosed;

    public Standby(
            int brokerId, MetadataLog metadata, EffectiveConfig config, Replicas replicas, ShareStateStore queues) {
        this.queues = queues;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.config = config;
        this.replicas = replicas;
    }

    public List<Operation<?, ?>> operations() {
        return List.of(
                new CreateStandbyOperation(metadata),
                new PromoteStandbyOperation(metadata, this::localStatus),
                new AnnounceRoleOperation(metadata),
                new DescribePrimaryOperation(metadata),
                new DescribeReadOnlyOperation(metadata),
                new DescribeEarlierCompactionOperation(metadata),
                new CountCopyOperation(metadata),
                new ProbeClusterOperation(),
                new CheckWayBackOperation(metadata),
                new CheckOwnLoginOperation(metadata),
                new PurgeCopyOperation(metadata, replicas),
                new ReadFinishedJobsOperation(metadata, queues),
                new AwaitLinkOperation(metadata),
                new DescribeStandbyOperation(this::localStatus));
    }

    /** Adds what a standby and its primary do with the changes of clients. */
    public ChangeSubmitter guard(ChangeSubmitter next, Executor blocking) {
        return new CopyGuard(metadata, blocking, new CompactionChanges(metadata, config, blocking, next));
    }

    /**
     * Begins to follow the metadata. The replicas must have subscribed to it before.
     *
     * @param local the handlers of this broker, {@code others} those of the other brokers, and {@code operations} the operations, all with the identity of a broker
     */
    public void start(BrokerRequests local, BrokerRequests others, OperationClient operations) {
        var changes = new CopyChanges(brokerId, metadata, local, others, operations);
        metadata.subscribe((_, after, delta) -> follow(after, delta, changes));
    }

    private synchronized void follow(ClusterImage after, ImageDelta delta, CopyChanges changes) {
        Optional<StandbyLink> next = isClosed ? Optional.empty() : StandbyMarks.linkOrFormer(after);
        if (link.isEmpty() || next.isEmpty() || !StandbyStateMachine.continues(link.get(), next.get())) {
            end();
        }
        link = next;
        if (next.isEmpty()
                || StandbyMarks.link(after).filter(StandbyLink::copies).isEmpty()) {
            copies.ifPresent(LeaderCopies::close);
            copies = Optional.empty();
        } else if (copies.isEmpty()) {
            copies = Optional.of(new LeaderCopies(next.orElseThrow(), replicas, metadata));
        }
        if (!after.isLowestActiveBroker(brokerId)) {
            director.ifPresent(Director::close);
            director = Optional.empty();
        } else if (director.isEmpty()) {
            director = next.map(present -> new Director(present, metadata, config, queues, changes));
        }
        if (!delta.topics().isEmpty()) {
            copies.ifPresent(LeaderCopies::partitionsChanged);
        }
    }

    /** What this broker knows: the whole status if it directs, and the topics that it cannot copy. */
    public synchronized StandbyStatus localStatus() {
        StandbyStatus own = StatusReport.withoutDirector(
                Director.now(metadata), copies.map(LeaderCopies::stoppedTopics).orElse(List.of()));
        return director.map(present -> StatusReport.merge(List.of(present.status(), own)))
                .orElse(own);
    }

    private void end() {
        copies.ifPresent(LeaderCopies::close);
        director.ifPresent(Director::close);
        copies = Optional.empty();
        director = Optional.empty();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        end();
    }
}
