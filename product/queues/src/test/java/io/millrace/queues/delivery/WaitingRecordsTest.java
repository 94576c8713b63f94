package io.millrace.queues.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.queues.ListDeadLettersCall;
import io.millrace.api.queues.RedriveCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.StateBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Back-off, delay, key order and redrive, through {@link ShareDeliveries}. */
class WaitingRecordsTest {
    private static final int LOCK_MS = 30_000;
    private static final long START_MS = 1_000_000;

    private final List<RecordFacts> log = new ArrayList<>();
    private long nowMs = START_MS;
    /** Each leader has its own steady clock. */
    private long steadyOffsetMs;

    private DeliveryLimits limits = new DeliveryLimits(5, 2_000, LOCK_MS, false);
    private ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), limits, now());

    @Test
    void backoffDoublesUpToItsMaximumAlsoAfterAFailover() {
        use(new WaitPolicy(1_000, 3_000, 0, false, 100));
        append("a");
        assertThat(fetch()).containsExactly(0L);
        for (long waitMs : List.of(1_000L, 2_000L, 3_000L, 3_000L)) {
            acknowledge(Acknowledgement.RELEASE, List.of(0L));
            nowMs += waitMs - 1;
            failOver();
            assertThat(fetch()).isEmpty();
            nowMs += 100;
            assertThat(fetch()).containsExactly(0L);
        }
    }

    @Test
    void expiredAndLostLocksBackOff() {
        use(new WaitPolicy(1_000, 1_000, 0, false, 100));
        append("a");
        assertThat(fetch()).hasSize(1);
        nowMs += LOCK_MS;
        assertThat(fetch()).isEmpty();
        nowMs += 1_000;
        assertThat(fetch()).hasSize(1);
        failOver();
        assertThat(fetch()).isEmpty();
        nowMs += 1_000;
        assertThat(fetch()).hasSize(1);
    }

    @Test
    void waitingRecordsStopOthersOnlyAtTheirOwnLimits() {
        use(new WaitPolicy(1_000, 1_000, 0, false, 4_000));
        append("a".repeat(5_000));
        acknowledge(Acknowledgement.RELEASE, fetch());
        deliveries.configure(limits, false, nowMs);
        assertThat(fetch()).isEmpty();
        assertThat(waits().limit()).isEqualTo(ShareWaits.Limit.MEMORY);
        deliveries.configure(limits, true, nowMs);
        acknowledge(Acknowledgement.RELEASE, fetch());

        assertThat(fetch()).isEmpty();
        assertThat(waits())
                .isEqualTo(new ShareWaits(
                        4_000, 0, 0, nowMs + 1_000, nowMs + 1_000, true, ShareWaits.Limit.RECORDS, List.of()));
        nowMs += 1_000;
        assertThat(fetch()).hasSize(2_000);
        assertThat(fetch()).as("beyond the limit of locks").isEmpty();
    }

    @Test
    void finishedRecordsBehindAWaitingOneTakeOneBatchOfState() {
        use(new WaitPolicy(1_000, 1_000, 0, false, 100));
        append("a".repeat(100));
        for (long offset : fetch()) {
            byte type = offset % 2 == 0 ? Acknowledgement.ACCEPT : Acknowledgement.REJECT;
            acknowledge(offset == 0 ? Acknowledgement.RELEASE : type, List.of(offset));
        }
        assertThat(deliveries.persistentState(now())).hasSize(2);
    }

    @Test
    void delayStartsAtTheTimestampOrAtTheArrivalIfThatIsEarlier() {
        use(new WaitPolicy(0, 0, 10_000, false, 100));
        LongStream.of(Long.MAX_VALUE, START_MS - 4_000, 0, -1).forEach(time -> log.add(new RecordFacts(null, time)));
        assertThat(fetch()).containsExactly(2L);
        acknowledge(Acknowledgement.ACCEPT, List.of(2L));
        nowMs += 5_999;
        failOver();
        assertThat(fetch()).isEmpty();
        nowMs += 1;
        assertThat(fetch()).containsExactly(1L);
        nowMs += 4_000;
        assertThat(fetch()).containsExactly(0L, 3L);
    }

    @Test
    void futureTimestampsBeyondTheLimitWaitOnlyOnce() {
        use(new WaitPolicy(0, 0, 10_000, false, 10));
        log.addAll(Collections.nCopies(100, new RecordFacts(null, Long.MAX_VALUE)));
        assertThat(fetch()).isEmpty();
        nowMs += 10_000;
        assertThat(fetch()).hasSize(100);
    }

    @Test
    void keyWaitsForItsFailedRecordWhileOthersGoOn() {
        use(new WaitPolicy(1_000, 1_000, 0, true, 100));
        append("abab--a");
        assertThat(fetch()).containsExactly(0L, 1L, 4L, 5L);
        acknowledge(Acknowledgement.RELEASE, List.of(0L));
        acknowledge(Acknowledgement.ACCEPT, List.of(1L, 4L, 5L));
        failOver();
        assertThat(fetch()).containsExactly(3L);
        assertThat(waits().keys()).containsExactly(new ShareWaits.BlockingKey("a", 0, 1, nowMs + 1_000, 2));
        nowMs += 1_000;
        assertThat(fetch()).containsExactly(0L);
        acknowledge(Acknowledgement.REJECT, List.of(0L));
        assertThat(fetch()).containsExactly(2L);
    }

    @Test
    void keyStaysLockedAfterAFailover() {
        use(new WaitPolicy(0, 0, 0, true, 100));
        append("aa");
        assertThat(fetch()).containsExactly(0L);
        failOver();
        nowMs += LOCK_MS - 1;
        assertThat(fetch()).isEmpty();
        nowMs += 1;
        assertThat(fetch()).containsExactly(0L);
    }

    @Test
    void keyGoesOnWhenRetentionOrCompactionRemovesItsRecord() {
        use(new WaitPolicy(0, 0, 0, true, 100));
        append("aaaa");
        acknowledge(Acknowledgement.RELEASE, fetch());
        deliveries.logStartsAt(1);
        var compacted = new LogRead(
                deliveries.nextOffset(), List.of(new ReadBatch(2, 3, true)), offset -> log.get((int) offset));
        assertThat(deliveries.acquire("m", compacted, 10, false, now())).containsExactly(new AcquiredRange(2, 2, 1));
    }

    @Test
    void removedPolicyEndsAllWaits() {
        use(new WaitPolicy(60_000, 60_000, 0, true, 100));
        append("aa");
        acknowledge(Acknowledgement.RELEASE, fetch());
        use(WaitPolicy.NONE);
        assertThat(fetch()).containsExactly(0L, 1L);
    }

    @Test
    void redriveReturnsEachLetterOnceAndWaitsForTheLockedRecordOfItsKey() {
        use(new WaitPolicy(0, 0, 0, true, 100));
        append("abaa");
        acknowledge(Acknowledgement.REJECT, fetch());
        assertThat(fetch()).containsExactly(2L);
        var redrive = new Redrive(
                Uuid.ONE_UUID,
                0,
                List.of(
                        new ListDeadLettersCall.Letter(7, 0),
                        new ListDeadLettersCall.Letter(8, 0),
                        new ListDeadLettersCall.Letter(9, 1)),
                Set.of(0L),
                false);

        Redrive.Result first = redrive.applyTo(deliveries, Redrives.NONE);

        assertThat(first.counts()).isEqualTo(new RedriveCounts(1, 1, 1, 0));
        assertThat(fetch()).isEmpty();
        acknowledge(Acknowledgement.ACCEPT, List.of(2L));
        assertThat(fetch()).containsExactly(0L);
        acknowledge(Acknowledgement.ACCEPT, List.of(0L));
        assertThat(redrive.applyTo(deliveries, first.redrives()).counts()).isEqualTo(new RedriveCounts(0, 3, 0, 0));
        assertThat(fetch()).containsExactly(3L);
    }

    @Test
    void redrivenRecordWaitsForTheLockOfItsKeyAfterFailovers() {
        redriveFirstRecordWhileSecondIsLocked();
        failOver();
        assertThat(fetch()).isEmpty();
        failOver();
        append("b");
        assertThat(fetchOneRecordPerRead()).containsExactly(2L);
        acknowledge(Acknowledgement.ACCEPT, List.of(2L));

        nowMs += LOCK_MS;
        assertThat(fetch()).containsExactly(1L);
        acknowledge(Acknowledgement.ACCEPT, List.of(1L));
        assertThat(fetch()).containsExactly(0L);
    }

    @Test
    void redrivenRecordWaitsForTheLockOfItsKeyAfterTheDelayHasChanged() {
        redriveFirstRecordWhileSecondIsLocked();
        nowMs += 1_000;
        use(new WaitPolicy(0, 0, 1, true, 100));

        assertThat(fetchOneRecordPerRead()).isEmpty();
        acknowledge(Acknowledgement.ACCEPT, List.of(1L));
        assertThat(fetch()).containsExactly(0L);
    }

    private void redriveFirstRecordWhileSecondIsLocked() {
        use(new WaitPolicy(0, 0, 0, true, 100));
        append("aa");
        acknowledge(Acknowledgement.REJECT, fetch());
        assertThat(fetch()).containsExactly(1L);
        assertThat(deliveries.redrive(0)).isTrue();
    }

    @Test
    void redriveContinuesWhereAFullWindowHasStoppedIt() {
        append("abcde");
        deliveries = new ShareDeliveries(
                5,
                List.of(),
                new DeliveryLimits(5, 2, LOCK_MS, DeliveryLimits.GivenUp.DROPPED, new WaitPolicy(0, 0, 0, false, 1)),
                now());
        var redrive = new Redrive(
                Uuid.ONE_UUID,
                0,
                LongStream.range(0, 5)
                        .mapToObj(i -> new ListDeadLettersCall.Letter(i, i))
                        .toList(),
                Set.of(0L, 1L, 2L, 3L, 4L),
                false);
        Redrive.Result first = redrive.applyTo(deliveries, Redrives.NONE);
        assertThat(first.counts()).isEqualTo(new RedriveCounts(3, 0, 0, 2));
        acknowledge(Acknowledgement.ACCEPT, fetch());
        assertThat(redrive.applyTo(deliveries, first.redrives()).counts()).isEqualTo(new RedriveCounts(2, 3, 0, 0));
    }

    private Timestamps now() {
        return new Timestamps(nowMs, nowMs + steadyOffsetMs);
    }

    private void use(WaitPolicy policy) {
        limits = new DeliveryLimits(5, 2_000, LOCK_MS, DeliveryLimits.GivenUp.DROPPED, policy);
        deliveries.configure(limits, true, now().steadyMs());
    }

    /** Each character is the key of a record, and '-' is none. */
    private void append(String keys) {
        keys.chars().forEach(key -> log.add(new RecordFacts(key == '-' ? null : Character.toString(key), nowMs)));
    }

    private void failOver() {
        List<StateBatch> stored = deliveries.persistentState(now());
        steadyOffsetMs -= 6_000_000;
        deliveries = new ShareDeliveries(deliveries.startOffset(), stored, limits, now());
    }

    private ShareWaits waits() {
        return deliveries.waits(log.size(), now());
    }

    private List<Long> fetch() {
        deliveries.expire(now().steadyMs());
        deliveries.logEndsAt(log.size(), now().steadyMs());
        if (!deliveries.hasDeliverable(log.size())) {
            return List.of();
        }
        return acquireUpTo(log.size() - 1L);
    }

    private List<Long> fetchOneRecordPerRead() {
        List<Long> offsets = new ArrayList<>();
        while (deliveries.hasDeliverable(log.size())) {
            offsets.addAll(acquireUpTo(deliveries.nextOffset()));
        }
        return offsets;
    }

    private List<Long> acquireUpTo(long lastOffset) {
        var read = new LogRead(
                deliveries.nextOffset(), List.of(new ReadBatch(0, lastOffset, true)), offset -> log.get((int) offset));
        return deliveries.acquire("m", read, 500, false, now()).stream()
                .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .boxed())
                .toList();
    }

    private void acknowledge(byte type, List<Long> offsets) {
        var all = offsets.stream()
                .map(offset -> new Acknowledgement(offset, offset, List.of(type)))
                .toList();
        assertThat(deliveries.acknowledge("m", all, now().steadyMs())).isEqualTo(Errors.NONE);
    }
}
