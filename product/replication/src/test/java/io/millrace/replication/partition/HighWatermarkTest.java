package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.TranscriptLog;
import io.millrace.storage.LogPosition;
import org.junit.jupiter.api.Test;

/** Tests the file positions of the high watermark. */
class HighWatermarkTest {
    private final HighWatermark offsets = new HighWatermark();

    @Test
    void knowsPositionOfLogEndAfterOpening() {
        var log = new TranscriptLog();
        log.append(3, 0);
        log.committed = 3;
        offsets.opened(log);

        assertThat(offsets.committed()).isEqualTo(log.end());
    }

    @Test
    void remembersPositionsOfLast32LogEnds() {
        for (int offset = 1; offset <= 40; offset++) {
            offsets.grew(known(offset));
        }

        assertThat(advanceAsLeader(8)).isEqualTo(unknown(8));
        for (int offset = 9; offset <= 40; offset++) {
            assertThat(advanceAsLeader(offset)).isEqualTo(known(offset));
        }
    }

    @Test
    void hasNoPositionBetweenTwoLogEnds() {
        offsets.grew(known(2));
        offsets.grew(known(4));

        assertThat(advanceAsLeader(1)).isEqualTo(unknown(1));
        assertThat(advanceAsLeader(3)).isEqualTo(unknown(3));
    }

    @Test
    void leaderKnowsPositionOfDurableEnd() {
        offsets.durable(known(5));

        assertThat(advanceAsLeader(5)).isEqualTo(known(5));
    }

    @Test
    void followerAdvancesOnlyToItsLogEnd() {
        assertThat(offsets.advanceAsFollower(9, known(5))).isTrue();
        assertThat(offsets.committed()).isEqualTo(known(5));
        assertThat(offsets.advanceAsFollower(9, known(5))).isFalse();
        assertThat(offsets.advanceAsFollower(4, known(5))).isFalse();
    }

    @Test
    void forgetsPositionsAtTruncation() {
        offsets.grew(known(4));
        offsets.truncated(known(2), false);
        offsets.grew(known(6));

        assertThat(advanceAsLeader(4)).isEqualTo(unknown(4));
    }

    @Test
    void truncationThatRemovesNoCommittedRecordChangesNothing() {
        LogPosition before = advanceAsLeader(3);

        offsets.truncated(known(5), false);
        assertThat(offsets.committed()).isEqualTo(before);
        offsets.truncated(known(3), false);
        assertThat(offsets.committed()).isEqualTo(before);
    }

    private LogPosition advanceAsLeader(long offset) {
        assertThat(offsets.advanceAsLeader(offset)).isTrue();
        return offsets.committed();
    }

    private static LogPosition known(int offset) {
        return new LogPosition(offset, 0, offset * 100);
    }

    private static LogPosition unknown(int offset) {
        return new LogPosition(offset, -1, -1);
    }
}
