package io.millrace.queues.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Timestamps;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareDeliveriesTest {
    private static final Timestamps NOW = new Timestamps(0, 0);

    private static LogRead read(long offset, List<ReadBatch> batches) {
        return new LogRead(offset, batches, _ -> new RecordFacts(null, 0));
    }

    @Test
    void keepsDeadLettersOfRecordsThatTheLogHasDeleted() {
        ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), new DeliveryLimits(5, 100, 1_000, true), NOW);
        deliveries.acquire("member", read(0, List.of(new ReadBatch(0, 4, true))), 10, false, NOW);
        deliveries.acknowledge("member", List.of(new Acknowledgement(1, 2, List.of(Acknowledgement.REJECT))), 0);

        deliveries.logStartsAt(10);

        assertThat(deliveries.takeDeletedOffsets()).isEqualTo(8);
        deliveries.logStartsAt(10);
        assertThat(deliveries.takeDeletedOffsets()).isZero();
        assertThat(deliveries.deadLetters()).containsExactly(new DeadLetters(1, 2, 1, true));
        assertThat(deliveries.nextOffset()).isEqualTo(10);
        deliveries.deadLettersWritten(deliveries.deadLetters());
        assertThat(deliveries.startOffset()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 100, 100 100",
        "3, 100, 100 100 1",
        "5, 100, 100 100 100 50 1",
        "5, 1, 100 100 100 50 1",
        "8, 10, 100 100 100 100 50 25 12 1"
    })
    void deliversAFailingRecordWithFewerAndFewerOthers(int deliveriesMax, int batchSize, String expectedSizes) {
        ShareDeliveries deliveries =
                new ShareDeliveries(0, List.of(), new DeliveryLimits(deliveriesMax, 200, 1_000, false), NOW);
        List<ReadBatch> log = LongStream.range(0, 100 / batchSize)
                .mapToObj(index -> new ReadBatch(index * batchSize, (index + 1) * batchSize - 1, true))
                .toList();
        List<String> sizes = new ArrayList<>();
        long accepted = 0;

        while (deliveries.hasDeliverable(100)) {
            List<AcquiredRange> ranges =
                    deliveries.acquire("member", read(deliveries.nextOffset(), log), 500, false, NOW);
            long first = ranges.getFirst().firstOffset();
            long last = ranges.getLast().lastOffset();
            if (first <= 30 && last >= 30) {
                sizes.add(Long.toString(last - first + 1));
                deliveries.releaseAll("member", 0);
            } else {
                accepted += last - first + 1;
                deliveries.acknowledge(
                        "member", List.of(new Acknowledgement(first, last, List.of(Acknowledgement.ACCEPT))), 0);
            }
        }

        assertThat(String.join(" ", sizes)).isEqualTo(expectedSizes);
        assertThat(accepted).isEqualTo(deliveriesMax == 2 ? 0 : 99);
    }

    @Test
    void recordLimitDoesNotCountRecordsOfOtherMembers() {
        ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), new DeliveryLimits(5, 100, 1_000, false), NOW);
        List<ReadBatch> log = List.of(new ReadBatch(0, 9, true));
        deliveries.acquire("first", read(0, log), 1, true, NOW);
        deliveries.acquire("second", read(1, log), 4, true, NOW);
        deliveries.releaseAll("first", 0);

        assertThat(deliveries.acquire("third", read(0, log), 3, true, NOW))
                .containsExactly(new AcquiredRange(0, 0, 2), new AcquiredRange(5, 6, 1));
    }
}
