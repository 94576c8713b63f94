package io.millrace.coordinator.share.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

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
}
