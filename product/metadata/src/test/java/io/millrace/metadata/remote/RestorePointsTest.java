package io.millrace.metadata.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestorePointsTest {
    private static final long MINUTE_MS = 60_000;
    private static final long DAY_MS = 1_440 * MINUTE_MS;

    private List<KeptPoint> kept = List.of();

    private void take(long minute, boolean complete) {
        kept = new RestorePoints(kept, 0, Optional.empty())
                .keptAfter(new KeptPoint(minute, minute * MINUTE_MS, complete), DAY_MS);
    }

    @Test
    void keepsAboutThirtyPointsThatCoverTheRetentionTime() {
        for (long minute = 0; minute < 5_000; minute += 5) {
            take(minute, true);

            assertThat(kept).hasSizeLessThanOrEqualTo(32);
            assertThat(minute - kept.getFirst().number()).isBetween(Math.min(minute, 1_380), 1_440L);
            for (int index = 1; index < kept.size(); index++) {
                long later = kept.get(index).number();
                assertThat(later - kept.get(index - 1).number()).isLessThanOrEqualTo(minute - later < 45 ? 15 : 60);
            }
        }
    }

    @Test
    void prefersTheFirstCompletePointOfAPeriod() {
        for (long minute = 0; minute < 300; minute += 5) {
            take(minute, minute >= 20);
        }

        assertThat(kept).extracting(KeptPoint::number).startsWith(20L, 60L);
    }

    @Test
    void doesNotKeepAPointUntilItsWrongTimeHasPassed() {
        for (long minute : List.of(1_000_000L, 1L, 2L, 3L)) {
            take(minute, true);
        }

        assertThat(kept).extracting(KeptPoint::number).containsExactly(1L, 2L, 3L);
    }
}
