package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.transaction.TransactionShardCommand.Loaded;
import io.millrace.coordinator.transaction.TransactionShardCommand.TimeoutDue;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a transaction whose timeout ended while no broker led its shard. */
class TimeoutAfterLoadTest {
    private final SingleTransactionShard shard = new SingleTransactionShard();
    private final Producer client = shard.init(null).producer();

    @BeforeEach
    void loadShardAfterTheTimeout() {
        shard.add(client, 0);
        shard.advance(20 * SingleTransactionShard.TIMEOUT_MS);
        shard.execute(new Loaded());
    }

    @Test
    void clientCanStillCommit() {
        shard.advance(SingleTransactionShard.TIMEOUT_MS - 1);
        shard.execute(new TimeoutDue(SingleTransactionShard.ID));

        assertThat(shard.end(client, true, 0).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void transactionIsAbortedIfItsClientDoesNotReturn() {
        shard.advance(SingleTransactionShard.TIMEOUT_MS);
        shard.execute(new TimeoutDue(SingleTransactionShard.ID));

        assertThat(shard.state().status()).isEqualTo(TransactionStatus.PREPARE_ABORT);
    }
}
