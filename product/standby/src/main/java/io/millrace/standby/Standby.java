package io.millrace.standby;

import io.millrace.api.standby.StandbyStatus;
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
import io.millrace.standby.operation.CountCopyOperation;
import io.millrace.standby.operation.CreateStandbyOperation;
import io.millrace.standby.operation.DescribePrimaryOperation;
import io.millrace.standby.operation.DescribeStandbyOperation;
import io.millrace.standby.operation.ProbeClusterOperation;
import io.millrace.standby.operation.PromoteStandbyOperation;
import io.millrace.standby.operation.PurgeCopyOperation;
import io.millrace.standby.operation.ReadFinishedJobsOperation;
import io.millrace.standby.records.LeaderCopies;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts and ends this broker's work for the link in the metadata. Without a link it has no thread and no connection. Safe for any thread. */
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
                new PromoteStandbyOperation(metadata),
                new DescribePrimaryOperation(metadata),
                new CountCopyOperation(metadata),
                new ProbeClusterOperation(),
                new PurgeCopyOperation(metadata, replicas),
                new ReadFinishedJobsOperation(metadata, queues),
                new DescribeStandbyOperation(this::localStatus));
    }

    /**
     * Begins to follow the metadata. The replicas must have subscribed to it before.
     *
     * @param local the handlers of this broker, and {@code operations} its operations, both with the identity of a broker
     */
    public void start(BrokerRequests local, OperationClient operations) {
        var changes = new CopyChanges(brokerId, local, operations);
        metadata.subscribe((_, after, delta) -> follow(after, delta, changes));
    }

    private synchronized void follow(ClusterImage after, ImageDelta delta, CopyChanges changes) {
        Optional<StandbyLink> next = isClosed ? Optional.empty() : StandbyMarks.link(after);
        if (!continues(next)) {
            end();
        }
        link = next;
        if (next.filter(StandbyLink::copies).isEmpty()) {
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

    /** A forced promotion gets a new director, because the present one may be waiting for the lost primary. */
    private boolean continues(Optional<StandbyLink> next) {
        return link.isPresent()
                && next.isPresent()
                && next.get().in(link.get().phase()).equals(link.get())
                && (next.get().phase() != StandbyLink.Phase.FORCED || link.get().phase() == StandbyLink.Phase.FORCED);
    }

    /** What this broker knows: the whole status if it directs, and the topics that it cannot copy. */
    public synchronized StandbyStatus localStatus() {
        if (link.isEmpty()) {
            return StandbyStatus.NO_STANDBY;
        }
        StandbyLink present = link.get();
        var stopped = new StandbyStatus(
                StandbyStatus.STARTING,
                present.primaryId(),
                present.primaryAddress(),
                new StandbyStatus.Selection(present.included(), present.excluded()),
                StandbyStatus.UNKNOWN,
                "",
                copies.map(LeaderCopies::stoppedTopics).orElse(List.of()),
                List.of(),
                List.of(),
                StandbyStatus.NO_STANDBY.peer());
        return DescribeStandbyOperation.merge(Stream.concat(Stream.of(stopped), director.map(Director::status).stream())
                .toList());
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
