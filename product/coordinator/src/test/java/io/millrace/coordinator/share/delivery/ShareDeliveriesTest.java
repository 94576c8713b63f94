package io.millrace.coordinator.share.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareDeliveriesTest {
    @Test
    void keepsDeadLettersOfRecordsThatTheLogHasDeleted() {
        ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), new DeliveryLimits(5, 100, 1_000, true));
        deliveries.acquire("member", 0, List.of(new ReadBatch(0, 4, true)), 10, false, 0);
        deliveries.acknowledge("member", List.of(new Acknowledgement(1, 2, List.of(Acknowledgement.REJECT))), 0);

        deliveries.logStartsAt(10);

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
                new ShareDeliveries(0, List.of(), new DeliveryLimits(deliveriesMax, 200, 1_000, false));
        List<ReadBatch> log = LongStream.range(0, 100 / batchSize)
                .mapToObj(index -> new ReadBatch(index * batchSize, (index + 1) * batchSize - 1, true))
                .toList();
        List<String> sizes = new ArrayList<>();
        long accepted = 0;

        while (deliveries.hasDeliverable(100)) {
            List<AcquiredRange> ranges = deliveries.acquire("member", deliveries.nextOffset(), log, 500, false, 0);
            long first = ranges.getFirst().firstOffset();
            long last = ranges.getLast().lastOffset();
            if (first <= 30 && last >= 30) {
                sizes.add(Long.toString(last - first + 1));
                deliveries.releaseAll("member");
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
        ShareDeliveries deliveries = new ShareDeliveries(0, List.of(), new DeliveryLimits(5, 100, 1_000, false));
        List<ReadBatch> log = List.of(new ReadBatch(0, 9, true));
        deliveries.acquire("first", 0, log, 1, true, 0);
        deliveries.acquire("second", 1, log, 4, true, 0);
        deliveries.releaseAll("first");

        assertThat(deliveries.acquire("third", 0, log, 3, true, 0))
                .containsExactly(new AcquiredRange(0, 0, 2), new AcquiredRange(5, 6, 1));
    }
}
