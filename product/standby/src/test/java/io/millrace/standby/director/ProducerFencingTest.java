package io.millrace.standby.director;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class ProducerFencingTest {
    private static final List<String> IDS =
            IntStream.range(0, 2_500).mapToObj(number -> "id" + number).toList();

    private final List<String> fenced = new ArrayList<>();

    @Test
    void fencesEachProducerOnceAlthoughMostCallsTimeOut() {
        var calls = new AtomicInteger();
        ProducerFencing.fence(IDS, id -> answer(id, calls.getAndIncrement() % 7 == 0 || fenced.size() > 2_400));

        assertThat(fenced).containsExactlyInAnyOrderElementsOf(IDS);
    }

    @Test
    void failsIfACoordinatorNeverAnswers() {
        assertThatThrownBy(() -> ProducerFencing.fence(IDS, id -> answer(id, !id.equals("id5"))))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("id5");
    }

    private KafkaFuture<Void> answer(String id, boolean isInTime) {
        var result = new KafkaFutureImpl<Void>();
        if (isInTime) {
            fenced.add(id);
            result.complete(null);
        } else {
            result.completeExceptionally(new TimeoutException());
        }
        return result;
    }
}
