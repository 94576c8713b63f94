package io.millrace.queues.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.share.StateBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets random members acquire, acknowledge and lose records, while locks time out, the log loses old records and leaders
 * change. After each step no record has two members, no accepted record has come back, delivery counts have not fallen,
 * and the start offset has not moved back.
 */
class ShareDeliveriesModelTest {
    private static final int STEPS = 2_000;
    private static final DeliveryLimits LIMITS = new DeliveryLimits(4, 40, 100, true);

    private Random random = new Random();
    private ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), LIMITS, now());
    private final List<ReadBatch> log = new ArrayList<>();
    private final Map<Long, String> owners = new HashMap<>();
    private final Map<Long, Long> deadlines = new HashMap<>();
    private final Map<Long, Integer> counts = new HashMap<>();
    private final Set<Long> finished = new HashSet<>();
    private List<StateBatch> persisted = List.of();
    private long persistedStart;
    private long logStart;
    private long logEnd;
    private long nowMs;
    private int leaderChanges;
    private int step;

    static List<Long> seeds() {
        return ModelSeeds.of(20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keepsInvariants(long seed) {
        random = new Random(seed);
        ModelSeeds.play(seed, this::run, () -> step);
    }

    private void run() {
        for (step = 0; step < STEPS; step++) {
            long startBefore = deliveries.startOffset();
            nowMs += random.nextInt(8);
            switch (random.nextInt(13)) {
                case 0, 1 -> appendToLog();
                case 2, 3, 4 -> acquire();
                case 5, 6, 7, 8 -> acknowledge();
                case 9 -> expire();
                case 10 -> leave();
                case 11 -> writeDeadLetters();
                default -> rareEvent();
            }
            assertThat(deliveries.startOffset()).isGreaterThanOrEqualTo(startBefore);
            assertThat(deliveries.finishedCount()).isNotNegative();
        }
        assertThat(finished).as("the test has finished records").hasSizeGreaterThan(50);
        assertNoRecordIsLost();
    }

    /** Every record was finished by a member, delivered too often, deleted from the log, or can still be delivered. */
    private void assertNoRecordIsLost() {
        nowMs += 2L * LIMITS.lockMs();
        deliveries.expire(nowMs);
        Set<Long> remaining = new HashSet<>();
        for (long before = -1; before != deliveries.nextOffset(); ) {
            before = deliveries.nextOffset();
            long next = before;
            List<ReadBatch> read =
                    log.stream().filter(batch -> batch.lastOffset() >= next).toList();
            for (AcquiredRange range : deliveries.acquire("last", read(next, read), 10, false, now())) {
                LongStream.rangeClosed(range.firstOffset(), range.lastOffset()).forEach(remaining::add);
                List<Acknowledgement> accepted = List.of(
                        new Acknowledgement(range.firstOffset(), range.lastOffset(), List.of(Acknowledgement.ACCEPT)));
                assertThat(deliveries.acknowledge("last", accepted, nowMs)).isEqualTo(Errors.NONE);
            }
        }
        log.stream()
                .filter(ReadBatch::isDeliverable)
                .flatMapToLong(batch -> LongStream.rangeClosed(batch.firstOffset(), batch.lastOffset()))
                .filter(offset -> offset >= logStart && !finished.contains(offset) && !remaining.contains(offset))
                .forEach(offset -> assertThat(counts.getOrDefault(offset, 0))
                        .as("deliveries of record %d", offset)
                        .isGreaterThanOrEqualTo(LIMITS.deliveriesMax()));
    }

    private Timestamps now() {
        return new Timestamps(nowMs, nowMs);
    }

    private static LogRead read(long offset, List<ReadBatch> batches) {
        return new LogRead(offset, batches, _ -> new RecordFacts(null, 0));
    }

    private String member() {
        return "m" + random.nextInt(4);
    }

    private void appendToLog() {
        long first = logEnd + (random.nextInt(5) == 0 ? random.nextInt(4) : 0);
        long last = first + random.nextInt(6);
        log.add(new ReadBatch(first, last, random.nextInt(8) != 0));
        logEnd = last + 1;
    }

    private void acquire() {
        String member = member();
        long next = deliveries.nextOffset();
        List<ReadBatch> read = log.stream()
                .filter(batch -> batch.lastOffset() >= next)
                .limit(5)
                .toList();
        int max = 1 + random.nextInt(12);
        boolean isExact = random.nextBoolean();
        List<AcquiredRange> acquired = deliveries.acquire(member, read(next, read), max, isExact, now());
        long total = 0;
        for (AcquiredRange range : acquired) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                assertThat(finished).as("finished records").doesNotContain(offset);
                assertThat(owners.put(offset, member)).as("owner of %d", offset).isNull();
                assertThat(range.deliveryCount()).isGreaterThan(counts.getOrDefault(offset, 0));
                assertThat(range.deliveryCount()).isLessThanOrEqualTo(LIMITS.deliveriesMax() + leaderChanges);
                counts.put(offset, range.deliveryCount());
                deadlines.put(offset, nowMs + LIMITS.lockMs());
                total++;
            }
        }
        if (acquired.stream().anyMatch(range -> range.deliveryCount() >= LIMITS.deliveriesMax())) {
            assertThat(total).as("records of a last delivery").isOne();
        }
        if (isExact) {
            assertThat(total).isLessThanOrEqualTo(max);
        }
    }

    private void acknowledge() {
        if (owners.isEmpty()) {
            return;
        }
        List<Long> offsets = new ArrayList<>(owners.keySet());
        long first = offsets.get(random.nextInt(offsets.size()));
        long last = first + random.nextInt(4);
        String member = random.nextInt(5) == 0 ? member() : owners.getOrDefault(first, "");
        List<Byte> types = new ArrayList<>();
        for (long offset = first; offset <= last; offset++) {
            types.add((byte) random.nextInt(5));
        }
        boolean isOwner = true;
        for (long offset = Math.max(first, deliveries.startOffset()); offset <= last; offset++) {
            isOwner &= member.equals(owners.get(offset));
        }
        Errors error = deliveries.acknowledge(member, List.of(new Acknowledgement(first, last, types)), nowMs);
        if (isOwner) {
            assertThat(error).isEqualTo(Errors.NONE);
        } else {
            assertThat(error).isIn(Errors.INVALID_RECORD_STATE, Errors.INVALID_REQUEST);
        }
        if (isOwner) {
            for (long offset = first; offset <= last; offset++) {
                apply(offset, types.get((int) (offset - first)));
            }
            persist();
        }
    }

    private void apply(long offset, byte type) {
        if (type == Acknowledgement.RENEW) {
            deadlines.put(offset, nowMs + LIMITS.lockMs());
            return;
        }
        owners.remove(offset);
        if (type != Acknowledgement.RELEASE) {
            finished.add(offset);
        }
    }

    private void persist() {
        persisted = deliveries.persistentState(now());
        persistedStart = deliveries.startOffset();
    }

    private void expire() {
        boolean isExpected = owners.keySet().removeIf(offset -> deadlines.getOrDefault(offset, 0L) <= nowMs);
        assertThat(deliveries.expire(nowMs)).isEqualTo(isExpected);
    }

    private void leave() {
        String member = member();
        boolean isExpected = owners.values().removeIf(member::equals);
        assertThat(deliveries.releaseAll(member, nowMs)).isEqualTo(isExpected);
    }

    private void writeDeadLetters() {
        List<DeadLetters> letters = deliveries.deadLetters();
        for (DeadLetters range : letters) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                assertThat(owners).as("owners").doesNotContainKey(offset);
                assertThat(finished.contains(offset) || range.deliveryCount() >= LIMITS.deliveriesMax())
                        .as("record %d was rejected or delivered too often", offset)
                        .isTrue();
            }
        }
        deliveries.deadLettersWritten(letters);
        assertThat(deliveries.deadLetters()).isEmpty();
    }

    /** The log deletes old records, or another leader continues with the last state that was written. */
    private void rareEvent() {
        if (random.nextInt(4) == 0) {
            logStart = Math.max(logStart, Math.min(logEnd, deliveries.startOffset() + random.nextInt(10)));
            deliveries.logStartsAt(logStart);
            owners.keySet().removeIf(offset -> offset < logStart);
        } else if (random.nextInt(4) == 0) {
            persist();
            deliveries = new ShareDeliveries(persistedStart, persisted, LIMITS, now());
            owners.clear();
            leaderChanges++;
        }
    }
}
