package io.millrace.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.TestConfigs;
import io.millrace.storage.TestStore;
import io.millrace.storage.Tiering;
import io.millrace.storage.log.LogStart;
import io.millrace.storage.log.LogState;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

/** Each record has 1 MB, so an offset is also a position in MB. A segment has 1,000 records. */
class PassedPagesTest {
    private static final int MB = 1 << 20;
    private static final int SEGMENT = 1_000;
    private static final int ALLOWED = (int) (CacheAllowance.BYTES / MB);
    private static final int CONSUMER = 7;
    private static final int FOLLOWER = 8;

    private long nowMs;
    private boolean flushes = true;
    private final LogState state =
            new LogState(TestStore.EVENTS, Path.of("events"), LogConfig.DEFAULTS, LogStart.at(0), position(0));
    private final PassedPages pages = new PassedPages(state, new CacheAllowance(0), () -> nowMs);
    private final BitSet dropped = new BitSet();

    private static LogPosition position(int offset) {
        return new LogPosition(offset, offset - offset % SEGMENT, offset % SEGMENT * MB);
    }

    private int end() {
        return Math.toIntExact(state.end().offset());
    }

    private void append(int records, long msForEach, Runnable afterEach) {
        for (int i = 0; i < records; i++) {
            nowMs += msForEach;
            LogPosition end = position(end() + 1);
            if (end.position() == 0) {
                state.grewTo(new LogPosition(end.offset(), end.offset() - SEGMENT, SEGMENT * MB));
                state.rolledTo(end);
            } else {
                state.grewTo(end);
            }
            PassedPages.Range range = pages.take();
            if (range != null) {
                int from = Math.toIntExact(range.segmentBaseOffset()) + range.from() / MB;
                dropped.set(from, from + range.bytes() / MB);
            }
            if (flushes) {
                state.flushed(end);
            }
            afterEach.run();
        }
    }

    private void append(int records) {
        append(records, 1, () -> {});
    }

    private void fetch(int reader, long offset) {
        state.readers().fetches(reader, offset, nowMs);
    }

    @Test
    void dropsBulkDataThatAConsumerHasRead() {
        append(5_000, 1, () -> {
            fetch(CONSUMER, end());
            assertThat(state.cachedTail().covers(dropped.length() - 1L)).isFalse();
        });

        assertThat(dropped.cardinality()).isGreaterThan(5_000 - ALLOWED - 40);
    }

    @Test
    void keepsAFileThatIsLoadedAndThenRead() {
        append(ALLOWED);

        assertThat(dropped.cardinality()).isZero();
    }

    @Test
    void keepsAllOfAModerateLoad() {
        append(20_000, 1_000, () -> {});

        assertThat(dropped.cardinality()).isZero();
    }

    @Test
    void keepsTheRecordsOfAConsumerThatIsTenMinutesBehind() {
        int behind = 6_000;

        append(30_000, 100, () -> {
            int offset = Math.max(0, end() - behind);
            fetch(CONSUMER, offset);
            fetch(FOLLOWER, end());
            assertThat(dropped.length()).isLessThanOrEqualTo(offset);
        });
    }

    @Test
    void keepsTheRecordsOfAFollowerThatRestartsAndCatchesUp() {
        append(2_000, 1, () -> fetch(FOLLOWER, end()));
        int stoppedAt = end();

        append(3_000, 100, () -> fetch(CONSUMER, end()));
        assertThat(dropped.length()).isLessThanOrEqualTo(stoppedAt);
        int restartedAt = end();
        append(4_000, 1, () -> {
            int offset = Math.min(end(), stoppedAt + 2 * (end() - restartedAt));
            fetch(FOLLOWER, offset);
            fetch(CONSUMER, end());
            assertThat(dropped.length()).isLessThanOrEqualTo(offset);
        });

        assertThat(dropped.get(end() - 100)).isTrue();
    }

    @Test
    void goesOnTenMinutesAfterAConsumerHasLeft() {
        fetch(CONSUMER, 0);
        append(5_000, 100, () -> {});
        assertThat(dropped.cardinality()).isZero();

        append(4_000, 100, () -> {});

        assertThat(dropped.cardinality()).isGreaterThan(1_000);
    }

    @Test
    void remembersTheSlowestOfManyReaders() {
        append(10);
        fetch(CONSUMER, 5);

        append(3_000, 1, () -> fetch(1_000 + end(), end()));

        assertThat(state.readers().lowest(nowMs)).isEqualTo(5);
        assertThat(dropped.cardinality()).isZero();
    }

    @Test
    void keepsWhatIsNotFlushed() {
        append(2_000);
        flushes = false;

        append(2_000);

        assertThat(dropped.length()).isBetween(1_900, 2_000);
    }

    @Test
    void keepsWhatCompactionOrAnUploadReadsAgain() {
        state.reconfigure(TestConfigs.cleanup(LogConfig.Cleanup.COMPACT));
        append(3_000);
        state.reconfigure(LogConfig.DEFAULTS.with(Tiering.withLocalRetention(-1, -1)));
        append(3_000);

        assertThat(dropped.cardinality()).isZero();
    }
}
