package io.millrace.coordinator.transaction;

import static io.millrace.coordinator.transaction.Transaction.LAST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.millrace.coordinator.Reply;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.transaction.TransactionShardCommand.Marked;
import io.millrace.coordinator.transaction.TransactionShardCommand.TimeoutDue;
import io.millrace.coordinator.transaction.record.TransactionRecord;
import io.millrace.coordinator.transaction.record.TransactionStatus;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests exhausted epochs, repeated requests, and the producers that a new leader finds in the log. */
class ProducerEpochsTest {
    private static final Producer LAST = new Producer(SingleTransactionShard.FIRST_PRODUCER_ID, LAST_EPOCH);
    private static final Producer NEXT = new Producer(SingleTransactionShard.NEXT_PRODUCER_ID, (short) 0);

    private final SingleTransactionShard shard = new SingleTransactionShard();

    private void initWithLastEpoch() {
        Transaction created = Transaction.created(SingleTransactionShard.ID, LAST.id(), 1_000, new Timestamps(0, 0));
        shard.put(created.withProducer(LAST, Transaction.NO_PRODUCER, 1_000, new Timestamps(0, 0)));
    }

    @Test
    void endTxnWithTheLastEpochReturnsANewProducerId() {
        initWithLastEpoch();
        shard.add(LAST, 2);

        assertThat(shard.end(LAST, true, 2).producer()).isEqualTo(NEXT);
        assertThat(shard.state().producer())
                .as("the markers have a higher epoch than all records")
                .isEqualTo(new Producer(LAST.id(), Short.MAX_VALUE));

        shard.writeMarkers();

        assertThat(shard.state().producer()).isEqualTo(NEXT);
        assertThat(shard.end(LAST, true, 2).producer()).as("repeated request").isEqualTo(NEXT);
        assertThat(shard.end(LAST, false, 2).error()).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(shard.add(NEXT, 2)).isEqualTo(Errors.NONE);
    }

    @Test
    void fencesACommitAfterTheTimeoutOfTheLastEpoch() {
        initWithLastEpoch();
        shard.add(LAST, 2);
        shard.advance(SingleTransactionShard.TIMEOUT_MS);
        shard.execute(new TransactionShardCommand.TimeoutDue(SingleTransactionShard.ID));
        shard.writeMarkers();

        assertThat(shard.end(LAST, true, 2).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void initProducerIdAfterTheLastEpochReturnsANewProducerId() {
        initWithLastEpoch();

        assertThat(shard.init(LAST).producer()).isEqualTo(NEXT);
        assertThat(shard.init(LAST).producer()).as("repeated request").isEqualTo(NEXT);
        assertThat(shard.init(NEXT).producer()).isEqualTo(new Producer(NEXT.id(), (short) 1));
        assertThat(shard.init(LAST).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void neverReturnsTheEpochThatFencesTheLastOne() {
        initWithLastEpoch();
        shard.add(LAST, 2);
        shard.advance(1_000);
        shard.execute(new TimeoutDue(SingleTransactionShard.ID));
        shard.writeMarkers();
        assertThat(shard.state().producer().epoch()).isEqualTo(Short.MAX_VALUE);

        assertThat(shard.end(LAST, false, 2).producer()).isEqualTo(NEXT);
        assertThat(shard.end(NEXT, false, 2).producer().epoch()).isEqualTo((short) 1);
    }

    @Test
    void clientWithATimedOutTransactionRecoversWithItsPreviousEpoch() {
        Producer client = shard.init(null).producer();
        shard.add(client, 0);
        shard.advance(SingleTransactionShard.TIMEOUT_MS);
        shard.execute(new TimeoutDue(SingleTransactionShard.ID));
        shard.writeMarkers();

        Producer recovered = shard.init(client).producer();

        assertThat(recovered).isEqualTo(new Producer(client.id(), (short) 1));
        assertThat(shard.add(recovered, 0)).isEqualTo(Errors.NONE);
        assertThat(shard.init(client).error())
                .as("the new epoch was used, so its client has received it")
                .isEqualTo(Errors.PRODUCER_FENCED);
    }

    /** The next leader of the shard must answer repeated requests as this one would. */
    @ParameterizedTest
    @EnumSource(names = {"PREPARE_COMMIT", "PREPARE_ABORT", "COMPLETE_COMMIT", "COMPLETE_ABORT"})
    void recordsContainThePreviousProducer(TransactionStatus status) {
        for (boolean isLastEpoch : new boolean[] {false, true}) {
            if (isLastEpoch) {
                initWithLastEpoch();
            } else {
                shard.init(null);
            }
            Producer client = shard.state().producer();
            shard.add(client, 2);
            shard.end(client, status.text().endsWith("Commit"), 2);
            if (status.text().startsWith("Complete")) {
                shard.writeMarkers();
            }

            TransactionRecord record = shard.state().toRecord();
            Transaction loaded =
                    Transaction.fromRecord(SingleTransactionShard.ID, Objects.requireNonNull(record.value()));

            assertThat(loaded.status()).isEqualTo(status);
            assertThat(loaded.previousProducer()).isEqualTo(client);
            assertThat(loaded.nextProducer()).isEqualTo(shard.state().nextProducer());
        }
    }

    @Test
    void notifiesTheMarkerWriterAfterTheLastMarker() {
        Producer client = shard.init(null).producer();
        shard.add(client, 0);
        shard.end(client, true, 0);

        var result = shard.execute(new Marked(SingleTransactionShard.ID, client, SingleTransactionShard.PARTITIONS));

        assertThat(shard.state().status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
        assertThat(result.replies())
                .singleElement()
                .extracting(Reply::response, type(Transaction.class))
                .satisfies(notified -> {
                    assertThat(notified.producer()).isEqualTo(client);
                    assertThat(notified.partitions()).isEmpty();
                });
    }
}
