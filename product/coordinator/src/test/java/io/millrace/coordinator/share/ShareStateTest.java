package io.millrace.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShareStateTest {
    private static final ShareState EMPTY = new ShareState(0, 0, 1, 10, 0, 0, 0, List.of(), Redrives.NONE);

    private static StateBatch batch(long first, long last, byte state, int count) {
        return new StateBatch(first, last, state, (short) count);
    }

    @Test
    void newerBatchesReplaceThoseOfUnfinishedRecords() {
        ShareState state = EMPTY.merge(1, 10, 0, List.of(batch(10, 19, StateBatch.AVAILABLE, 1)), 5)
                .merge(1, 10, 2, List.of(batch(12, 13, StateBatch.ACKNOWLEDGED, 0)), 6);
        assertThat(state.batches())
                .containsExactly(
                        batch(10, 11, StateBatch.AVAILABLE, 1),
                        batch(12, 13, StateBatch.ACKNOWLEDGED, 0),
                        batch(14, 19, StateBatch.AVAILABLE, 1));
        assertThat(state.finishedCount()).isEqualTo(2);
    }

    /** A write can arrive twice, if its first response was lost, and then after a later one. */
    @Test
    void lateWriteNeitherRevivesFinishedRecordsNorMovesTheStartBack() {
        ShareState state = EMPTY.merge(1, 12, 1, List.of(batch(14, 14, StateBatch.ACKNOWLEDGED, 0)), 5)
                .merge(1, 10, 0, List.of(batch(10, 15, StateBatch.AVAILABLE, 1)), 6);
        assertThat(state.startOffset()).isEqualTo(12);
        assertThat(state.batches())
                .containsExactly(
                        batch(12, 13, StateBatch.AVAILABLE, 1),
                        batch(14, 14, StateBatch.ACKNOWLEDGED, 0),
                        batch(15, 15, StateBatch.AVAILABLE, 1));
    }

    @Test
    void lateWriteNeitherRevivesRejectedRecordsNorLowersDeliveryCounts() {
        List<StateBatch> latest =
                List.of(batch(10, 10, StateBatch.ARCHIVING, 1), batch(11, 11, StateBatch.AVAILABLE, 3));
        ShareState state =
                EMPTY.merge(1, 10, 0, latest, 5).merge(1, 10, 0, List.of(batch(10, 11, StateBatch.AVAILABLE, 1)), 6);
        assertThat(state.batches()).isEqualTo(latest);
    }
}
