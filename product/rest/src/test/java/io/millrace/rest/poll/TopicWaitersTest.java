package io.millrace.rest.poll;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TopicWaitersTest {
    private static CompletableFuture<List<Integer>> add(TopicWaiters waiters, long... offsets) {
        var waiter = new RecordWaiter(
                Uuid.ZERO_UUID, offsets.length, "", partition -> offsets[partition], new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.woken();
    }

    @Test
    void wakesTheReadersBehindTheEndAndWatchesForTheOthers() {
        var readers = new TopicWaiters(false);
        var behind = List.of(add(readers, 3, RecordWaiter.NOT_AWAITED), add(readers, 4, RecordWaiter.NOT_AWAITED));
        var ahead = add(readers, 5, RecordWaiter.NOT_AWAITED);
        assertThat(readers.offsets()).isEqualTo(Map.of(0, 3L));
        readers.grown(Map.of(0, 5L));
        readers.resized(2);
        assertThat(behind).allSatisfy(woken -> assertThat(woken).isCompletedWithValue(List.of(0)));
        assertThat(ahead).isNotDone();
        assertThat(readers.offsets()).isEqualTo(Map.of(0, 5L));
        readers.resized(3);
        assertThat(ahead).isDone();
    }

    @Test
    void wakesOneWorkerThatStillWaits() {
        var workers = new TopicWaiters(true);
        add(workers, 0).complete(List.of());
        var waiting = List.of(add(workers, 0), add(workers, 0));
        workers.grown(Map.of(0, Long.MAX_VALUE));
        assertThat(waiting).extracting(CompletableFuture::isDone).containsExactly(true, false);
        assertThat(workers.offsets()).containsKey(0);
    }
}
