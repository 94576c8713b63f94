package io.millrace.coordinator.transaction;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.UndoLog;
import io.millrace.coordinator.transaction.TransactionCoordinator.Verified;
import io.millrace.coordinator.transaction.TransactionShardCommand.Add;
import io.millrace.coordinator.transaction.TransactionShardCommand.End;
import io.millrace.coordinator.transaction.TransactionShardCommand.Init;
import io.millrace.coordinator.transaction.TransactionShardCommand.Marked;
import io.millrace.coordinator.transaction.TransactionShardCommand.Verify;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** A {@link TransactionCoordinatorShard} with one transactional id and a clock that the test sets. All changes are replayed at once. */
final class SingleTransactionShard {
    static final String ID = "t";
    static final long FIRST_PRODUCER_ID = 100;
    static final long NEXT_PRODUCER_ID = 200;
    static final int TIMEOUT_MS = 1_000;
    static final SortedMap<String, List<Integer>> PARTITIONS = new TreeMap<>(java.util.Map.of("topic", List.of(0, 1)));

    final UndoLog undo = new UndoLog();
    private final TransactionCoordinatorShard shard =
            new TransactionCoordinatorShard(TransactionConfig.DEFAULTS, undo, _ -> {});
    private Timestamps now = new Timestamps(1_000_000, 0);

    void advance(long ms) {
        now = new Timestamps(now.wallMs() + ms, now.steadyMs() + ms);
    }

    Transaction state() {
        return Objects.requireNonNull(shard.transaction(ID));
    }

    boolean exists() {
        return shard.transaction(ID) != null;
    }

    /** Sets a state that would take too many commands to reach. */
    void put(Transaction transaction) {
        shard.replay(new TransactionShardChange.Logged(transaction));
    }

    CoordinatorResult<TransactionShardCommand, TransactionShardChange> execute(TransactionShardCommand command) {
        CoordinatorResult<TransactionShardCommand, TransactionShardChange> result = shard.decide(command, now);
        result.changes().forEach(shard::replay);
        return result;
    }

    private <T> T execute(TransactionShardCommand command, ReplyHandle<T> replyHandle, Class<T> type) {
        for (Reply<?> reply : execute(command).replies()) {
            if (reply.handle().equals(replyHandle)) {
                return type.cast(reply.response());
            }
        }
        throw new AssertionError("no reply to " + command);
    }

    /** @param expected the client's previous id and epoch, if it names them */
    InitProducerIdResult init(@Nullable Producer expected) {
        InitProducerIdResult result = init(expected, Transaction.NO_ID);
        return result.needsId() ? init(expected, exists() ? NEXT_PRODUCER_ID : FIRST_PRODUCER_ID) : result;
    }

    private InitProducerIdResult init(@Nullable Producer expected, long newProducerId) {
        ReplyHandle<InitProducerIdResult> handle = new ReplyHandle<>(InitProducerIdResult::error);
        Producer named = expected == null ? Transaction.NO_PRODUCER : expected;
        return execute(new Init(ID, TIMEOUT_MS, named, newProducerId, handle), handle, InitProducerIdResult.class);
    }

    Errors add(Producer producer, int version) {
        ReplyHandle<Errors> handle = new ReplyHandle<>(error -> error);
        return execute(new Add(ID, producer, PARTITIONS, (short) version, handle), handle, Errors.class);
    }

    Verified verify(Producer producer) {
        ReplyHandle<Verified> handle = new ReplyHandle<>(error -> new Verified(error, PARTITIONS));
        return execute(new Verify(ID, producer, PARTITIONS, handle), handle, Verified.class);
    }

    InitProducerIdResult end(Producer producer, boolean commit, int version) {
        InitProducerIdResult result = end(producer, commit, version, Transaction.NO_ID);
        return result.needsId() ? end(producer, commit, version, NEXT_PRODUCER_ID) : result;
    }

    private InitProducerIdResult end(Producer producer, boolean commit, int version, long newProducerId) {
        ReplyHandle<InitProducerIdResult> handle = new ReplyHandle<>(InitProducerIdResult::error);
        End end = new End(ID, producer, commit, (short) version, newProducerId, handle);
        return execute(end, handle, InitProducerIdResult.class);
    }

    /** All partitions have their marker. */
    void writeMarkers() {
        execute(new Marked(ID, state().producer(), PARTITIONS));
    }

    /** Whether the open transaction would get room in a full memory budget. */
    boolean resumes() {
        var add = new Add(ID, state().producer(), PARTITIONS, (short) 0, new ReplyHandle<>(error -> error));
        return shard.admission(add).orElseThrow().resumes().getAsBoolean();
    }
}
