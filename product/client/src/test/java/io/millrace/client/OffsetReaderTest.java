package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;

class OffsetReaderTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final List<Integer> requestSizes = new ArrayList<>();
    private final List<ListOffsetsOptions> options = new ArrayList<>();

    /** Each failure happens once. */
    private final Map<TopicPartition, KafkaException> failures = new HashMap<>();

    private final OffsetReader reader = new OffsetReader((Admin) Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (_, _, arguments) -> answer((Map<?, ?>) arguments[0], (ListOffsetsOptions) arguments[1])));

    private ListOffsetsResult answer(Map<?, ?> request, ListOffsetsOptions used) {
        requestSizes.add(request.size());
        options.add(used);
        Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> answers = new HashMap<>();
        for (Object key : request.keySet()) {
            var partition = (TopicPartition) key;
            var answer = new KafkaFutureImpl<ListOffsetsResultInfo>();
            Optional.ofNullable(failures.remove(partition)).ifPresent(answer::completeExceptionally);
            answer.complete(new ListOffsetsResultInfo(100 + partition.partition(), -1, Optional.empty()));
            answers.put(partition, answer);
        }
        return new ListOffsetsResult(answers);
    }

    private static List<TopicPartition> partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition("orders", index))
                .toList();
    }

    @Test
    void listsThousandsOfPartitionsInPiecesWithTheTimeoutAndTheIsolationLevel() {
        var offsets =
                reader.withTimeoutMs(3_000).list(partitions(2_500), OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);

        assertThat(offsets).hasSize(2_500).containsEntry(new TopicPartition("orders", 2_499), 2_599L);
        assertThat(requestSizes).containsExactly(1_000, 1_000, 500);
        assertThat(options)
                .allMatch(each -> each.timeoutMs() == 3_000 && each.isolationLevel() == IsolationLevel.READ_COMMITTED);
    }

    @Test
    void dividesRequestsThatDoNotBlockToo() {
        assertThat(reader.request(partitions(1_001), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED))
                .hasSize(1_001);
        assertThat(requestSizes).containsExactly(1_000, 1);
    }

    @Test
    void failsForAnOfflinePartitionWithoutWaitingLongerThanTheClient() {
        failures.put(SECOND, new TimeoutException("no leader"));

        assertThatThrownBy(() -> reader.list(partitions(2), OffsetSpec.latest()))
                .isInstanceOf(TimeoutException.class);
        assertThat(options).singleElement().matches(each -> each.timeoutMs() == null);
    }

    @Test
    void leavesOutPartitionsOnlyForTheChosenFailure() {
        OffsetReader available = reader.leavingOut(RetriableException.class);

        failures.put(SECOND, new TimeoutException("no leader"));
        assertThat(available.list(partitions(2), OffsetSpec.latest())).isEqualTo(Map.of(FIRST, 100L));

        failures.put(SECOND, new TopicAuthorizationException("denied"));
        assertThatThrownBy(() -> available.list(partitions(2), OffsetSpec.latest()))
                .isInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void repeatsOnlyThePieceThatHasFailed() {
        failures.put(new TopicPartition("orders", 1_000), new TimeoutException("no leader"));

        assertThat(reader.withRetries().list(partitions(1_002), OffsetSpec.earliest()))
                .hasSize(1_002);
        assertThat(requestSizes).containsExactly(1_000, 2, 2);
    }
}
