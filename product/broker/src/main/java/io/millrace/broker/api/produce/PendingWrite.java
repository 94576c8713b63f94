package io.millrace.broker.api.produce;

import io.millrace.broker.api.ConnectionClosedException;
import io.millrace.broker.api.CurrentLeaders;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.usage.ProduceStages;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.protocol.ProduceAcknowledgement;
import io.millrace.protocol.ProduceBatches;
import io.millrace.protocol.ProduceBatches.PartitionBatch;
import io.millrace.protocol.ProduceBatches.TopicBatches;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.PartitionAppend;
import io.millrace.replication.validation.RejectedBatch;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpointCollection;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A Produce request in progress, and its response. It completes when its last partition has. The event loop adds the partitions; they
 * complete on any thread, each with its own part of the response. A subclass validates the batches.
 */
abstract sealed class PendingWrite extends CompletableFuture<@Nullable ApiMessage>
        permits PendingProduce, PendingImport {
    private static final short FIRST_VERSION_WITH_CURRENT_LEADER = 10;

    final RequestContext context;
    final Supplier<ClusterImage> image;
    final short acks;
    private final long receivedMs;
    private final long deadlineNanos;
    private final List<TopicProduceResponse> topics;
    private final AtomicInteger pendingPartitions = new AtomicInteger(1);
    /** The results of the topic that is being added. */
    private List<PartitionProduceResponse> results = List.of();
    /** The leaders that errors name; null without any. Guarded by {@link #topics} until the last partition has completed. */
    private @Nullable NodeEndpointCollection endpoints;

    private volatile boolean anyFailed;

    PendingWrite(RequestContext context, ProduceBatches request, short acks, Supplier<ClusterImage> image) {
        this.context = context;
        this.acks = acks;
        this.image = image;
        this.receivedMs = context.nowMs();
        this.deadlineNanos = context.startedNanos() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
        this.topics = new ArrayList<>(request.topics().size());
    }

    /** Starts the response of the next topic. The partitions that follow belong to it. */
    void topic(TopicBatches next) {
        results = new ArrayList<>(next.partitions().size());
        topics.add(new TopicProduceResponse()
                .setName(next.name())
                .setTopicId(next.id())
                .setPartitionResponses(results));
    }

    void reject(String topicName, int index, Errors error) {
        PartitionProduceResponse result = addResponse(index);
        if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
            addLeader(topicName, index, result);
        }
        fail(result, error, null);
    }

    void rejectByPolicy(int index, String message) {
        fail(addResponse(index), Errors.POLICY_VIOLATION, message);
    }

    /** @param electedNanos the latest time at which this broker may have become the leader */
    void append(Partition partition, PartitionBatch data, long electedNanos) {
        PartitionProduceResponse result = addResponse(data.index());
        ByteBuffer batch = data.records();
        if (batch == null) {
            fail(result, Errors.INVALID_RECORD, "The partition has no records.");
            return;
        }
        if (partition.isReadOnly()) {
            fail(
                    result,
                    Errors.POLICY_VIOLATION,
                    ReadOnly.recordsMessage(partition.id().topic()));
            return;
        }
        validateAndAppend(partition, result, batch, electedNanos);
    }

    /** Leads to one call of {@link #fail}, or to one {@link Append} after {@link RequestContext#retainBody}. */
    abstract void validateAndAppend(
            Partition partition, PartitionProduceResponse result, ByteBuffer batch, long electedNanos);

    private PartitionProduceResponse addResponse(int index) {
        pendingPartitions.incrementAndGet();
        PartitionProduceResponse result = new PartitionProduceResponse().setIndex(index);
        results.add(result);
        return result;
    }

    void reject(Partition partition, PartitionProduceResponse result, RejectedBatch rejected) {
        if (!rejected.recordErrors().isEmpty()) {
            result.setRecordErrors(rejected.recordErrors().stream()
                    .map(error -> new BatchIndexAndErrorMessage()
                            .setBatchIndex(error.batchIndex())
                            .setBatchIndexErrorMessage(error.message()))
                    .toList());
            result.setLogStartOffset(logStartOffset(partition));
        }
        fail(result, rejected.error(), rejected.message());
    }

    private static long logStartOffset(Partition partition) {
        PartitionLog log = partition.logIfOpen();
        return log == null ? -1 : log.logStartOffset();
    }

    void fail(PartitionProduceResponse result, Errors error, @Nullable String message) {
        anyFailed = true;
        result.setErrorCode(error.code()).setErrorMessage(message).setBaseOffset(-1);
        partitionCompleted();
    }

    private void addLeader(String topicName, int index, PartitionProduceResponse result) {
        if (context.apiVersion() < FIRST_VERSION_WITH_CURRENT_LEADER) {
            return;
        }
        CurrentLeaders leaders = new CurrentLeaders(image.get(), context.listenerName());
        CurrentLeaders.Leader leader = leaders.leader(topicName, index);
        result.setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch()));
        synchronized (topics) {
            NodeEndpointCollection known = endpoints == null ? new NodeEndpointCollection() : endpoints;
            endpoints = known;
            leaders.nodes().forEach(node -> {
                if (known.find(node.id()) == null) {
                    known.add(new NodeEndpoint()
                            .setNodeId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
                }
            });
        }
    }

    /** Called after the last partition was added. */
    void allSubmitted() {
        partitionCompleted();
    }

    private void partitionCompleted() {
        if (pendingPartitions.decrementAndGet() > 0) {
            return;
        }
        if (acks != PartitionAppend.ACKS_NONE) {
            complete(anyFailed ? responseWithErrors() : new ProduceAcknowledgement(topics));
        } else if (anyFailed) {
            completeExceptionally(new ConnectionClosedException("A produce request with acks=0 has failed"));
        } else {
            complete(null);
        }
    }

    private ProduceResponseData responseWithErrors() {
        var response = new ProduceResponseData();
        response.responses().addAll(topics);
        return endpoints == null ? response : response.setNodeEndpoints(endpoints);
    }

    /** The append to one partition. */
    class Append extends PartitionAppend {
        final Partition partition;
        final PartitionProduceResponse result;
        private final int bytes;
        private final int records;

        Append(Partition partition, PartitionProduceResponse result, ByteBuffer batch, Origin origin, int records) {
            super(batch, origin, acks);
            this.partition = partition;
            this.result = result;
            this.bytes = batch.remaining();
            this.records = records;
        }

        @Override
        public Executor writes() {
            return context.writes();
        }

        @Override
        protected boolean isLate(long nowNanos) {
            return nowNanos - deadlineNanos >= 0;
        }

        @Override
        protected void bufferFree() {
            context.releaseBody();
        }

        @Override
        protected void completed(Errors error, @Nullable String message, long baseOffset, long appendTimeMs) {
            if (error == Errors.NONE) {
                partition.traffic().received(bytes, records);
                boolean replicated = acks == ACKS_ALL
                        && partition.leaderAndEpoch().image().inSync().size() > 1;
                ProduceStages.Wait wait =
                        partition.settings().usesBucket() ? ProduceStages.Wait.BUCKET : ProduceStages.Wait.REPLICATION;
                context.wrote(
                        partition.id().topicId(),
                        bytes,
                        records,
                        receivedMs,
                        replicated ? wait : ProduceStages.Wait.DISK);
                result.setBaseOffset(baseOffset)
                        .setLogAppendTimeMs(appendTimeMs)
                        .setLogStartOffset(logStartOffset(partition));
                partitionCompleted();
            } else {
                if (error == Errors.NOT_LEADER_OR_FOLLOWER) {
                    addLeader(partition.id().topic(), result.index(), result);
                }
                fail(result, error, message);
            }
        }
    }
}
