package io.millrace.standby.director;

import io.millrace.client.AdminResponses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Fences any number of producers. Each needs a request and a flush, so one call cannot fence many within its timeout. A failed step would start
 * again with the first, and never reach the last.
 */
final class ProducerFencing {
    private static final int IDS_PER_CALL = 100;

    private ProducerFencing() {}

    /**
     * Blocks until all are fenced.
     *
     * @param call returns the result for each of some transactional ids
     * @throws TimeoutException if a call has fenced none of its producers
     */
    static void fence(Collection<String> ids, Function<List<String>, Map<String, KafkaFuture<Void>>> call) {
        Deque<String> left = new ArrayDeque<>(ids);
        while (!left.isEmpty()) {
            List<String> piece = Stream.generate(left::remove)
                    .limit(Math.min(IDS_PER_CALL, left.size()))
                    .toList();
            List<String> late = new ArrayList<>();
            call.apply(piece).forEach((id, result) -> {
                try {
                    AdminResponses.await(result);
                } catch (TimeoutException e) {
                    late.add(id);
                    if (late.size() == piece.size()) {
                        throw new TimeoutException(
                                "Cannot fence the producer " + id + ", because its coordinator does not answer. "
                                        + "See 'millrace doctor'",
                                e);
                    }
                }
            });
            left.addAll(late);
        }
    }
}
