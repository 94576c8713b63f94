package io.millrace.standby.director;

import com.google.common.collect.Maps;
import io.millrace.client.AdminResponses;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Fences any number of producers. Each gets its own call, because Kafka's admin client waits up to a second between the ids of one call. A call
 * that times out behind the others is repeated here, because a failed step would start again with the first id, and never reach the last.
 */
final class ProducerFencing {
    private static final int CALLS_AT_ONCE = 100;

    private ProducerFencing() {}

    /**
     * Blocks until all are fenced.
     *
     * @param call begins to fence one transactional id
     * @throws TimeoutException if all calls that were sent together time out
     */
    static void fence(Collection<String> ids, Function<String, KafkaFuture<Void>> call) {
        Deque<String> left = new ArrayDeque<>(ids);
        while (!left.isEmpty()) {
            List<String> piece = Stream.generate(left::remove)
                    .limit(Math.min(CALLS_AT_ONCE, left.size()))
                    .toList();
            List<String> late = new ArrayList<>();
            Maps.toMap(piece, call::apply).forEach((id, result) -> {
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
