package io.millrace.standby.director;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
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
    void fencesEachProducerOnceAlthoughMostOfEachCallTimesOut() {
        ProducerFencing.fence(IDS, piece -> answer(piece, id -> piece.indexOf(id) < 7));

        assertThat(fenced).containsExactlyInAnyOrderElementsOf(IDS);
    }

    @Test
    void failsIfACoordinatorNeverAnswers() {
        assertThatThrownBy(() -> ProducerFencing.fence(IDS, piece -> answer(piece, id -> !id.equals("id5"))))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("id5");
    }

    private Map<String, KafkaFuture<Void>> answer(List<String> piece, Predicate<String> isInTime) {
        return Maps.toMap(piece, id -> {
            var result = new KafkaFutureImpl<Void>();
            if (isInTime.test(id)) {
                fenced.add(id);
                result.complete(null);
            } else {
                result.completeExceptionally(new TimeoutException());
            }
            return result;
        });
    }
}
