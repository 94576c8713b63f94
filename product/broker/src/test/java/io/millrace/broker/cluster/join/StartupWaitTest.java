package io.millrace.broker.cluster.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class StartupWaitTest {
    private static final MetadataCommand COMMAND = new MetadataCommand.AllocateProducerIds(0, 1);

    /** Fails the first commands, and applies the later ones. */
    private record FailingLog(Queue<Throwable> failures) implements MetadataLog {
        FailingLog(Throwable... failures) {
            this(new ArrayDeque<>(List.of(failures)));
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            return failures.isEmpty()
                    ? CompletableFuture.completedFuture(new Applied(image(), new CommandResult.Done()))
                    : CompletableFuture.failedFuture(failures.remove());
        }

        @Override
        public ClusterImage image() {
            return ClusterImage.EMPTY;
        }

        @Override
        public CompletableFuture<ClusterImage> latest() {
            return CompletableFuture.completedFuture(image());
        }

        @Override
        public void subscribe(ImageListener listener) {}

        @Override
        public CompletableFuture<Throwable> failure() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {}
    }

    @Test
    void repeatsACommandThatTheQuorumDoesNotConfirmInTime() throws IOException {
        var log = new FailingLog(new TimeoutException("slow"), new TimeoutException("slow"));

        assertThat(StartupWait.confirmed(log, COMMAND)).isInstanceOf(CommandResult.Done.class);
        assertThat(log.failures()).isEmpty();
    }

    @Test
    void endsAtAnyOtherFailure() {
        var log = new FailingLog(new TimeoutException("slow"), new KafkaStorageException("the disk has failed"));

        assertThatThrownBy(() -> StartupWait.applyUntilConfirmed(log, COMMAND)).hasMessage("the disk has failed");
    }
}
