package io.millrace.broker.api.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
    @Test
    void assignsUniqueIdsToConcurrentRequests() throws Exception {
        FakeMetadataLog log = new FakeMetadataLog();
        ProducerIds ids = new ProducerIds(0, log);
        List<CompletableFuture<Long>> pending =
                IntStream.range(0, 5).mapToObj(_ -> ids.next()).toList();
        assertThat(log.submitted).hasSize(1);
        log.completeNext(new CommandResult.ProducerIds(100, 3));
        assertThat(log.submitted).hasSize(1);
        log.completeNext(new CommandResult.ProducerIds(7000, 3));

        Set<Long> assigned = new HashSet<>();
        for (CompletableFuture<Long> id : pending) {
            assigned.add(id.get(60, TimeUnit.SECONDS));
        }
        assertThat(assigned).containsExactlyInAnyOrder(100L, 101L, 102L, 7000L, 7001L);
        assertThat(ids.next()).isCompletedWithValue(7002L);
    }

    @Test
    void retriesReservationAfterFailure() {
        FakeMetadataLog log = new FakeMetadataLog();
        ProducerIds ids = new ProducerIds(0, log);
        CompletableFuture<Long> failed = ids.next();
        log.submitted.remove().completeExceptionally(new KafkaStorageException("expected by the test"));
        assertThat(failed).isCompletedExceptionally();

        CompletableFuture<Long> next = ids.next();
        log.completeNext(new CommandResult.ProducerIds(5, 1));
        assertThat(next).isCompletedWithValue(5L);
    }

    /** A metadata log that returns the results of the test. */
    private static final class FakeMetadataLog implements MetadataLog {
        final Queue<CompletableFuture<Applied>> submitted = new ArrayDeque<>();

        void completeNext(CommandResult result) {
            submitted.remove().complete(new Applied(ClusterImage.EMPTY, result));
        }

        @Override
        public ClusterImage image() {
            return ClusterImage.EMPTY;
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            CompletableFuture<Applied> result = new CompletableFuture<>();
            submitted.add(result);
            return result;
        }

        @Override
        public void subscribe(ImageListener listener) {
            listener.changed(ClusterImage.EMPTY, ClusterImage.EMPTY, ImageDelta.EMPTY);
        }

        @Override
        public CompletableFuture<Throwable> failure() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {}
    }
}
