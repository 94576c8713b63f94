package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class FencingWatchTest {

    @Test
    void failsOnlyResponsesOfFencedAndRemovedBrokers() {
        var active = new BrokerRegistration(0, Uuid.ONE_UUID, 1, List.of(), null, false);
        var fenced = new BrokerRegistration(1, Uuid.ONE_UUID, 1, List.of(), null, true);
        var image = ClusterImage.of(
                1, Uuid.ONE_UUID, 0, List.of(active, fenced), List.of(), ClusterImage.EMPTY.configs(), 0);
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var ofActive = new CompletableFuture<Void>();
            FencingWatch.start(ofActive, active.id(), () -> image, timer);
            for (int leader : List.of(fenced.id(), 2)) {
                var response = new CompletableFuture<Void>();
                FencingWatch.start(response, leader, () -> image, timer);
                assertThatThrownBy(() -> response.get(60, TimeUnit.SECONDS))
                        .hasRootCauseMessage("Broker " + leader + " is fenced.");
            }
            assertThat(ofActive).isNotDone();
        }
    }
}
