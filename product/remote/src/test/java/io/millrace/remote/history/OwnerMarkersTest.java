package io.millrace.remote.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.remote.store.MemoryObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OwnerMarkersTest {
    private final MemoryObjectStore bucket = new MemoryObjectStore(() -> 0);
    private final Path lock;
    private String discardedId = "";

    @AutoClose
    private final LocalMetadataLog metadata;

    OwnerMarkersTest(@TempDir Path directory, @TempDir Path data) throws IOException {
        lock = Files.createFile(data.resolve("lock"));
        metadata = LocalMetadataLog.open(directory);
        apply(new MetadataCommand.CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST));
    }

    private void apply(MetadataCommand command) {
        assertThat(metadata.submit(command).join().result()).isNotInstanceOf(CommandResult.Refused.class);
    }

    private OwnerMarkers start(int brokerId, String host) {
        apply(new MetadataCommand.RegisterBroker(
                new BrokerRegistration(brokerId, Uuid.randomUuid(), 0, List.of(), null, false)));
        return new OwnerMarkers(brokerId, metadata, bucket, new BrokerPlace(lock, host, false), _ -> discardedId);
    }

    /** The cluster has records in the store before any broker is an owner, as after an upgrade. */
    private OwnerMarkers startOriginal() throws IOException {
        OwnerMarkers first = start(0, "a");
        apply(new MetadataCommand.CreateTopic(
                "t", new Uuid(1, 2), List.of(List.of(0)), Map.of("remote.storage.enable", "true")));
        assertThat(first.obstacle()).isEmpty();
        return first;
    }

    @Test
    void restartedBrokerStaysAnOwner() throws IOException {
        startOriginal();

        assertThat(start(0, "a").obstacle()).isEmpty();
    }

    @Test
    void emptyOrLostMarkerDoesNotStopTheOriginal() throws IOException {
        startOriginal();
        List<String> markers = bucket.keys();

        bucket.put(markers.getFirst(), new byte[0]);
        assertThat(start(0, "a").obstacle()).isEmpty();
        bucket.delete(markers);
        assertThat(start(0, "a").obstacle()).isEmpty();

        assertThat(bucket.keys()).isEqualTo(markers);
    }

    @Test
    void brokersCanMoveOneAfterTheOther() throws IOException {
        OwnerMarkers first = startOriginal();
        for (int move = 1; move < 5; move++) {
            OwnerMarkers moved = start(move % 2, "host-" + move);
            first.refresh(Runnable::run);
            assertThat(moved.obstacle()).isEmpty();
            first = moved;
        }

        assertThat(bucket.keys()).hasSize(2);
        assertThat(start(0, "a").obstacle())
                .as("the directory that was left behind")
                .isPresent();
    }

    @Test
    void cloneOwnsNothingUntilAnOperatorGivesUpTheOriginal() throws IOException {
        OwnerMarkers original = startOriginal();
        OwnerMarkers second = start(1, "b");
        original.refresh(Runnable::run);
        assertThat(second.obstacle()).isEmpty();
        List<String> before = bucket.keys();

        OwnerMarkers clone = start(0, "copy-a");
        OwnerMarkers secondClone = start(1, "copy-b");
        String advice = clone.obstacle().orElseThrow();
        assertThat(secondClone.obstacle()).isPresent();
        assertThat(bucket.keys()).isEqualTo(before);

        discardedId = advice.substring(advice.lastIndexOf('=') + 1);
        assertThat(clone.obstacle()).isEmpty();
        assertThat(secondClone.obstacle()).isEmpty();
        assertThat(start(0, "copy-of-copy").obstacle()).isPresent();
    }

    @Test
    void newContainerIsTheSamePlaceUnlessItsAdvertisedNameDiffers() throws IOException {
        var before = new BrokerPlace(lock, "3f2a", true);
        var after = new BrokerPlace(lock, "91cc", true);

        assertThat(after.id("91cc")).isEqualTo(before.id("3f2a"));
        assertThat(after.id("10.0.0.2")).isEqualTo(before.id("10.0.0.1"));
        assertThat(after.id("kafka-0.prod"))
                .isEqualTo(before.id("kafka-0.prod"))
                .isNotEqualTo(before.id("kafka-0.test"));
    }

    @Test
    void copiedFileIsAnotherPlaceEvenAtTheSamePath() throws IOException {
        var place = new BrokerPlace(lock, "a", false);
        String before = place.id("");

        Files.copy(Files.move(lock, lock.resolveSibling("original")), lock, StandardCopyOption.COPY_ATTRIBUTES);

        assertThat(place.id("")).isNotEqualTo(before);
    }
}
