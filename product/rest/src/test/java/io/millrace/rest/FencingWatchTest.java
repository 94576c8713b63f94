package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FencingWatchTest {

    @Test
    void failsResponseOfBrokerThatHasLeftTheCluster() {
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var response = new CompletableFuture<Void>();
            FencingWatch.start(response, 2, () -> ClusterImage.EMPTY, timer);

            assertThatThrownBy(() -> response.get(60, TimeUnit.SECONDS)).hasRootCauseMessage("Broker 2 is fenced.");
        }
    }
}
