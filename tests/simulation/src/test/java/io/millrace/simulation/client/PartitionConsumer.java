package io.millrace.simulation.client;

import io.millrace.simulation.check.CommittedValues;
import io.millrace.simulation.check.Invariant;
import io.millrace.simulation.check.KnownLeader;
import io.millrace.simulation.check.ReadCommittedFilter;
import io.millrace.simulation.check.RecordChecker;
import io.millrace.simulation.check.RecordChecker.DeletedRecords;
import io.millrace.simulation.check.SimulatedRecords;
import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import io.millrace.simulation.cluster.PlantedBug;
import io.millrace.simulation.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Reads one partition from its start, and reports everything to the {@link RecordChecker}. */
public final class PartitionConsumer {
    private static final short VERSION = 12;
    private static final int NO_SESSION = -1;
    private static final int LEADER = -1;
    private static final long REREAD_PAUSE_NANOS = 500 * Timeline.MILLIS;
    private static final long REDIRECT_PAUSE_NANOS = 20 * Timeline.MILLIS;

    private final Client client;
    private final int partition;
    private final RecordChecker checker;
    private final @Nullable CommittedValues committedValues;
    private final Optional<ConsumerSession> session;
    private String rack = "";

    /** The broker that a response has named for reading. Unlike in real clients, it does not expire. */
    private int preferredReplica = LEADER;

    private boolean rereads;
    private long offset;
    private int lastEpoch = -1;

    /** Creates a consumer with {@code read_uncommitted}. */
    public PartitionConsumer(Client client, int partition, RecordChecker checker) {
        this(client, partition, checker, null);
    }

    /** @param committedValues receives the values that an application would get; if null, the consumer reads uncommitted records, too */
    PartitionConsumer(Client client, int partition, RecordChecker checker, @Nullable CommittedValues committedValues) {
        this.client = client;
        this.partition = partition;
        this.checker = checker;
        this.committedValues = committedValues;
        session = client.process().timeline().oneIn(3) ? Optional.empty() : Optional.of(new ConsumerSession());
    }

    /** Creates a consumer that names its rack, and so may be sent to a follower. */
    public static PartitionConsumer inRack(
            String rack, IsolationLevel isolation, Client client, int partition, RecordChecker checker) {
        CommittedValues values =
                isolation == IsolationLevel.READ_COMMITTED ? new CommittedValues(checker.violations(), _ -> {}) : null;
        var consumer = new PartitionConsumer(client, partition, checker, values);
        consumer.rack = rack;
        return consumer;
    }

    public void start() {
        client.refreshLeaders(this::fetch);
    }

    /** Reads the partition again and again, so that it meets faults in old records. */
    public void startRereading() {
        rereads = true;
        rewind();
    }

    private void rewind() {
        offset = checker.deletionRequested(partition);
        lastEpoch = -1;
        client.process().after(REREAD_PAUSE_NANOS, this::start);
    }

    /** The next offset to read. */
    public long offset() {
        return offset;
    }

    public int partition() {
        return partition;
    }

    private void fetch() {
        KnownLeader leader = client.leader(partition);
        if (leader.id() < 0) {
            fetchLater();
            return;
        }
        IsolationLevel isolation =
                committedValues == null ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED;
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(-1)
                .setRackId(rack)
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxBytes(1 << 16)
                .setSessionEpoch(NO_SESSION)
                .setIsolationLevel(isolation.id());
        FetchTopic topic = new FetchTopic().setTopic(client.topic());
        topic.partitions()
                .add(new FetchPartition()
                        .setPartition(partition)
                        .setCurrentLeaderEpoch(leader.epoch())
                        .setFetchOffset(offset)
                        .setLastFetchedEpoch(lastEpoch)
                        .setPartitionMaxBytes(1 << 14));
        request.topics().add(topic);
        DeletedRecords deleted = checker.deleted(partition);
        long highWatermark = checker.highWatermark(partition, leader);
        int broker = preferredReplica == LEADER ? leader.id() : preferredReplica;
        session.ifPresent(open -> open.prepare(broker, request));
        client.send(
                broker,
                ApiKeys.FETCH,
                VERSION,
                request,
                response -> onResponse(leader, deleted, highWatermark, response));
    }

    private void fetchLater() {
        preferredReplica = LEADER;
        client.process().after(100 * Timeline.MILLIS, () -> client.refreshLeaders(this::fetch));
    }

    private void onResponse(
            KnownLeader leader, DeletedRecords deleted, long highWatermark, @Nullable ApiMessage received) {
        if (!(received instanceof FetchResponseData response) || response.errorCode() != Errors.NONE.code()) {
            session.ifPresent(ConsumerSession::onFailure);
            fetchLater();
            return;
        }
        session.ifPresent(open -> open.onResponse(response));
        if (response.responses().isEmpty()) {
            fetch();
            return;
        }
        PartitionData data = response.responses().getFirst().partitions().getFirst();
        Errors error = Errors.forCode(data.errorCode());
        if (error == Errors.OFFSET_OUT_OF_RANGE && offset < checker.deletionRequested(partition)) {
            rewind();
            return;
        }
        boolean isAtFollower = preferredReplica != LEADER && preferredReplica != leader.id();
        if (error == Errors.OFFSET_OUT_OF_RANGE || data.divergingEpoch().endOffset() >= 0) {
            if (isAtFollower) {
                fetchLater(); // the leader decides
                return;
            }
            checker.violations()
                    .add(
                            Invariant.NO_ACKNOWLEDGED_RECORD_LOST,
                            "%s has read up to offset %d, which the leader does not have: %s",
                            client.name(),
                            offset,
                            data);
            return;
        }
        if (error != Errors.NONE) {
            fetchLater();
            return;
        }
        if (data.preferredReadReplica() >= 0) {
            if (!isAtFollower || client.cluster().bug() != PlantedBug.KEEPS_CONSUMERS_AT_STALE_FOLLOWER) {
                preferredReplica = data.preferredReadReplica();
            }
            client.process().after(REDIRECT_PAUSE_NANOS, this::fetch);
            return;
        }
        if (!isAtFollower) {
            checker.onHighWatermark(partition, leader, highWatermark, data.highWatermark());
            checker.onLogStartOffset(partition, leader, deleted, data.logStartOffset());
        }
        read(data);
    }

    private void read(PartitionData data) {
        ByteBuffer bytes = ((MemoryRecords) data.records()).buffer();
        ByteBuffer intact = SimulatedRecords.intact(bytes);
        if (bytes.hasRemaining() && !intact.hasRemaining()) {
            fetchLater();
            return;
        }
        data.setRecords(MemoryRecords.readableRecords(intact.slice()));
        long from = offset;
        for (ReadRecord record : SimulatedRecords.read((MemoryRecords) data.records(), offset)) {
            checker.onRead(partition, client.name(), offset, record);
            offset = record.offset() + 1;
            lastEpoch = record.leaderEpoch();
        }
        if (committedValues != null) {
            committedValues.onRead(from, Math.max(from, offset), ReadCommittedFilter.committedRecords(data, from));
        }
        if (rereads && offset >= data.lastStableOffset()) {
            rewind();
        } else {
            fetch();
        }
    }

    @Override
    public String toString() {
        return client.name() + " (at offset " + offset + ")";
    }
}
