package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class BatchLedgerTest {
    private final BatchLedger ledger = new BatchLedger(3, 10);

    BatchLedgerTest() {
        ledger.sent();
        ledger.sent();
    }

    @Test
    void matchesAcknowledgementsAndReadsInEitherOrder() {
        ledger.read(0, 10, 111, true);
        ledger.acknowledged(0, 111);
        ledger.acknowledged(10, 222);
        assertThat(ledger.isReadTo(20)).isFalse();

        assertThat(ledger.read(0, 10, 111, true)).isFalse();
        assertThat(ledger.read(10, 10, 222, true)).isTrue();
        assertThat(ledger.isReadTo(20)).isTrue();
        assertThat(ledger.isReadTo(21)).isFalse();
    }

    @Test
    void findsBatchesThatWereLostAfterTheyWereRead() {
        ledger.acknowledged(0, 111);
        ledger.read(0, 10, 111, true);

        assertThatThrownBy(() -> ledger.isReadTo(0)).hasMessageContaining("the log ends before");
    }

    @Test
    void findsReplacedBatches() {
        ledger.read(0, 10, 111, true);
        ledger.acknowledged(10, 222);
        assertThatThrownBy(() -> ledger.acknowledged(0, 999)).hasMessageContaining("offset 0 of partition 3: another");
        assertThatThrownBy(() -> ledger.read(10, 10, 999, true)).hasMessageContaining("another batch");
    }

    @Test
    void findsOffsetsThatAreAcknowledgedTwice() {
        ledger.acknowledged(0, 111);
        ledger.read(0, 10, 111, true);
        ledger.acknowledged(10, 222);
        assertThatThrownBy(() -> ledger.acknowledged(0, 111)).hasMessageContaining("another batch");
        assertThatThrownBy(() -> ledger.acknowledged(10, 333)).hasMessageContaining("overlap");
    }

    @Test
    void findsGapsAndSurplusRecords() {
        assertThatThrownBy(() -> ledger.read(10, 10, 222, true)).hasMessageContaining("missing");
        assertThatThrownBy(() -> ledger.read(0, 1, 111, true)).hasMessageContaining("has not sent");
        ledger.read(0, 10, 111, true);
        ledger.read(10, 10, 222, true);
        assertThatThrownBy(() -> ledger.read(20, 10, 222, true)).hasMessageContaining("has not sent");
    }
}
