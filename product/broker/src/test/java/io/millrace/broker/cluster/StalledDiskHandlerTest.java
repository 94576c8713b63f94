package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.cluster.controller.ControllerTransfer;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StalledDiskHandlerTest {
    private final List<Boolean> refusals = new ArrayList<>();
    private final List<String> successors = new ArrayList<>();
    private final CompletableFuture<ClusterImage> latest = new CompletableFuture<>();
    private boolean isController;
    private boolean stalled = true;
    private boolean outdated;

    private final StalledDiskHandler handler = new StalledDiskHandler(
            () -> stalled,
            () -> outdated,
            new BrokerHeartbeats(0, new StalledMetadataLog(), question -> new CompletableFuture<>(), () -> {}, 1, 0),
            new TestTransfer(),
            new StalledMetadataLog(),
            refusals::add);

    /** Keeps its image from before the stall until the test completes the latest one. */
    private final class StalledMetadataLog implements MetadataLog {
        @Override
        public ClusterImage image() {
            return ClusterImage.EMPTY;
        }

        @Override
        public CompletableFuture<ClusterImage> latest() {
            return latest;
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            return new CompletableFuture<>();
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

    private final class TestTransfer implements ControllerTransfer {
        @Override
        public boolean isController() {
            return isController;
        }

        @Override
        public List<String> successors(ClusterImage image) {
            return List.of("dead", "alive");
        }

        @Override
        public CompletableFuture<Void> transferTo(String successor) {
            successors.add(successor);
            isController = successor.equals("dead");
            return isController
                    ? CompletableFuture.failedFuture(new IOException("no answer"))
                    : CompletableFuture.completedFuture(null);
        }
    }

    @Test
    void acceptsClientsAgainWhenMetadataIsUpToDate() throws IOException {
        handler.tick();
        assertThat(refusals).containsExactly(true);
        stalled = false;
        handler.tick();
        assertThat(refusals).as("the disk works again, but the metadata is old").containsExactly(true);
        latest.complete(ClusterImage.EMPTY);
        assertThat(refusals).containsExactly(true, false);
    }

    @Test
    void refusesClientsWhileADemotedBrokerLacksItsNewLeaders() throws IOException {
        stalled = false;
        outdated = true;
        latest.complete(ClusterImage.EMPTY);
        handler.tick();
        handler.tick();
        assertThat(refusals).containsExactly(true);

        outdated = false;
        handler.tick();
        assertThat(refusals).containsExactly(true, false);
    }

    @Test
    void triesAllSuccessorsUntilOneBecomesController() throws IOException {
        isController = true;
        handler.tick();
        handler.tick();
        handler.tick();
        assertThat(successors).containsExactly("dead", "alive");
        assertThat(refusals).containsExactly(true);
    }
}
