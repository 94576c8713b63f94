package io.millrace.simulation.cluster;

import io.millrace.coordinator.ShardLog;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.GroupCoordinator.GroupClient;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinator.TransactionalProducer;
import io.millrace.storage.TransactionVerificationState;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/** Adds a {@link PlantedBug} to the coordinators of all brokers, by altering their requests or their log. */
final class BuggyCoordinators {
    private final PlantedBug bug;

    /** The latest producer epoch of each transactional id. */
    private final Map<String, Short> epochs = new HashMap<>();

    BuggyCoordinators(PlantedBug bug) {
        this.bug = bug;
    }

    ShardLog transactionsLog(ShardLog log) {
        return bug == PlantedBug.SENDS_MARKERS_BEFORE_COMMIT ? new EarlyLog(log) : log;
    }

    /** Reports appends as committed before they are. */
    private record EarlyLog(ShardLog log) implements ShardLog {
        @Override
        public CompletableFuture<Long> append(
                int shard, int leaderEpoch, ByteBuffer batch, TransactionVerificationState terms) {
            ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch).flip();
            var _ = log.append(shard, leaderEpoch, copy, terms);
            return CompletableFuture.completedFuture(0L);
        }

        @Override
        public CompletableFuture<Void> replay(int shard, int leaderEpoch, Consumer<ByteBuffer> sink, Executor reader) {
            return log.replay(shard, leaderEpoch, sink, reader);
        }
    }

    ShareStateStore shareStates(ShareStateStore states) {
        return request ->
                request instanceof ShareStateRequest.Write write ? write(states, write) : states.submit(request);
    }

    private CompletableFuture<ShareStateResult> write(ShareStateStore states, ShareStateRequest.Write write) {
        if (bug == PlantedBug.STORES_DELIVERED_AS_FINISHED && !write.batches().isEmpty()) {
            long end = write.batches().getLast().lastOffset() + 1;
            return states.submit(new ShareStateRequest.Write(
                    write.partition(), write.stateEpoch(), write.leaderEpoch(), end, 0, List.of(), write.redrives()));
        }
        CompletableFuture<ShareStateResult> written = states.submit(write);
        return bug == PlantedBug.CONFIRMS_BEFORE_STATE_IS_WRITTEN
                ? CompletableFuture.completedFuture(ShareStateResult.DONE)
                : written;
    }

    GroupCoordinator groups(GroupCoordinator groups) {
        return switch (bug) {
            case COMMITS_PENDING_OFFSETS ->
                proxy(
                        GroupCoordinator.class,
                        (proxy, method, arguments) -> method.getName().equals("commitInTransaction")
                                ? groups.commitOffsets(
                                        (GroupClient) arguments[0], (OffsetCommitRequestData) arguments[2])
                                : method.invoke(groups, arguments));
            case REASSIGNS_BEFORE_RELEASE ->
                proxy(GroupCoordinator.class, (proxy, method, arguments) -> {
                    if (arguments != null
                            && arguments.length == 2
                            && arguments[1] instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
                        heartbeat.setTopicPartitions(List.of()); // as if the member owned nothing
                    }
                    return method.invoke(groups, arguments);
                });
            default -> groups;
        };
    }

    TransactionCoordinator transactions(TransactionCoordinator transactions) {
        return bug != PlantedBug.SKIPS_FENCING
                ? transactions
                : proxy(TransactionCoordinator.class, (proxy, method, arguments) -> {
                    if (arguments != null) {
                        useLatestEpoch(arguments);
                    }
                    Object result = method.invoke(transactions, arguments);
                    if (result instanceof CompletableFuture<?> future) {
                        var _ = future.thenAccept(response -> saveEpoch(arguments[0], response));
                    }
                    return result;
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Replaces the epoch of a request, so that a fenced producer is taken for the latest one. */
    private void useLatestEpoch(Object... arguments) {
        if (arguments[0] instanceof EndTxnRequestData end) {
            end.setProducerEpoch(epochs.getOrDefault(end.transactionalId(), end.producerEpoch()));
        } else if (arguments[0] instanceof TransactionalProducer producer) {
            String id = producer.transactionalId();
            short epoch = epochs.getOrDefault(id, producer.epoch());
            arguments[0] = new TransactionalProducer(id, producer.producerId(), epoch);
        }
    }

    private void saveEpoch(Object request, Object response) {
        if (request instanceof InitProducerIdRequestData init && response instanceof InitProducerIdResponseData data) {
            saveEpoch(init.transactionalId(), data.producerEpoch());
        } else if (request instanceof EndTxnRequestData end && response instanceof EndTxnResponseData data) {
            saveEpoch(end.transactionalId(), data.producerEpoch());
        }
    }

    private void saveEpoch(String id, short epoch) {
        if (epoch >= 0) {
            epochs.put(id, epoch);
        }
    }
}
