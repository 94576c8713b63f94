package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.UndoLogs;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionBudgetTest {
    private final SingleTransactionShard shard = new SingleTransactionShard();

    private void add(Producer producer, int partitions) {
        var added = new TreeMap<>(
                Map.of("topic", IntStream.range(0, partitions).boxed().toList()));
        shard.execute(new TransactionShardCommand.Add(
                SingleTransactionShard.ID, producer, added, (short) 0, new ReplyHandle<>(error -> error)));
    }

    @Test
    void countsAnIdForTheTeamThatHasItsName() {
        var _ = shard.init(null);

        assertThat(UndoLogs.lastOwner(shard.undo)).contains(SingleTransactionShard.ID);
    }

    @Test
    void keepsRoomForATransactionAsLargeAsAnEarlierOneAfterARestart() {
        Producer first = shard.init(null).producer();
        add(first, 40);
        assertThat(shard.resumes()).isFalse();
        shard.end(first, true, 0);
        shard.execute(new TransactionShardCommand.Marked(
                SingleTransactionShard.ID, first, shard.state().partitions()));

        Producer restarted = shard.init(null).producer();
        add(restarted, 40);
        assertThat(shard.resumes()).isTrue();
        add(restarted, 41);
        assertThat(shard.resumes()).isFalse();
    }
}
