package io.millrace.remote.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.config.AgreedStore;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.state.StoreMarker;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.FaultyObjectStore.Fault;
import io.millrace.remote.store.MemoryObjectStore;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.store.StoreLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClusterStoreTest {
    private static final String URL = "s3://logs";
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final MemoryObjectStore bucket = new MemoryObjectStore(() -> 0);

    @AutoClose
    private final LocalMetadataLog metadata;

    ClusterStoreTest(@TempDir Path directory) throws IOException {
        metadata = LocalMetadataLog.open(directory);
        apply(new CreateCluster(new Uuid(7, 7), FeatureLevel.LATEST));
        apply(new RegisterBroker(new BrokerRegistration(
                0, new Uuid(0, 3), 0, List.of(), null, FeatureLevelRange.KNOWN, List.of(), BrokerState.UNFENCED)));
    }

    private void apply(MetadataCommand command) {
        assertThat(metadata.submit(command).join().result()).isNotInstanceOf(CommandResult.Refused.class);
    }

    private void createTieredTopic() {
        apply(new CreateTopic("t", TOPIC, List.of(List.of(0)), Map.of("remote.storage.enable", "true")));
    }

    private void inheritRecords() {
        var log = new RemoteLog("old/manifest", 0, 5, 0, 70, 0, 1, 0, new RemoteLog.OldestSegment(5, 70, 0));
        apply(new InheritRemoteLogs(List.of(new InheritedLog(TOPIC, 0, log))));
    }

    private ClusterStore store(ObjectStore objects, String url) {
        return new ClusterStore(
                objects, new StoreLocation(url, Optional.empty(), Optional.empty(), false), 0, metadata);
    }

    /** Returns the reason why the broker must stop. */
    private CompletableFuture<String> follow(int brokerId, Optional<String> url) {
        CompletableFuture<String> stop = new CompletableFuture<>();
        var agreement = new StoreAgreement(brokerId, url, metadata, stop::complete);
        agreement.settle().join();
        metadata.subscribe(agreement);
        return stop;
    }

    @Test
    void refusesAnotherStoreAtTheSameUrl() throws IOException {
        store(bucket, URL).check();
        MemoryObjectStore other = new MemoryObjectStore(() -> 0);
        ClusterStore misled = store(other, URL);

        assertThatThrownBy(() -> misled.put("c/a", new byte[1])).hasMessageContaining("remote.storage.s3.endpoint");
        assertThatThrownBy(() -> misled.delete(List.of("c/a"))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> misled.list("c/", "")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> misled.get("c/a", 0, 1)).isNotInstanceOf(MissingObjectException.class);
        assertThatThrownBy(() -> store(bucket, URL).get("c/a", 0, 1)).isInstanceOf(MissingObjectException.class);
        assertThat(other.keys()).isEmpty();

        assertThat(bucket.keys()).hasSize(1);
        other.put(bucket.keys().getFirst(), new byte[0]);
        misled.put("c/a", new byte[1]);
    }

    @Test
    void keepsTheFirstMarkerOnceTheStoreHasRecords() {
        StoreMarker first = new StoreMarker(URL, "c/markers/1");
        apply(AgreedStore.proposal(first));
        apply(AgreedStore.proposal(new StoreMarker(URL, "c/markers/2")));
        MetadataCommand change = AgreedStore.announcement(metadata.image(), 0, Optional.of("s3://other"))
                .orElseThrow();
        createTieredTopic();
        inheritRecords();

        apply(change);

        assertThat(AgreedStore.marker(metadata.image())).hasValue(first);
        assertThatThrownBy(() -> store(bucket, "s3://other").put("c/a", new byte[1]))
                .hasMessageContaining("the cluster uses " + URL);
    }

    @Test
    void stopsRunningBrokersThatCannotServeTheTieredTopics() {
        CompletableFuture<String> right = follow(0, Optional.of(URL));
        CompletableFuture<String> without = follow(1, Optional.empty());
        CompletableFuture<String> wrong = follow(2, Optional.of("s3://other"));

        createTieredTopic();
        assertThat(without.join()).contains("has no object store", URL);
        assertThat(wrong).isNotDone();

        inheritRecords();
        assertThat(wrong.join()).contains("not in s3://other", URL);
        assertThat(right).isNotDone();
    }

    @Test
    void checkFindsChangedBytesAndCountsItsRequests() throws IOException {
        FaultyObjectStore faulty = new FaultyObjectStore(bucket, 1);
        CountingStore counting = new CountingStore(faulty);
        ClusterStore store = store(counting, URL);
        faulty.failOnce(Fault.UNAVAILABLE);
        assertThatThrownBy(store::check).hasMessageContaining("503");
        store.check();

        assertThat(counting.requests())
                .containsExactly(
                        new CountingStore.Requests("put", 2, 0),
                        new CountingStore.Requests("get", 2, 0),
                        new CountingStore.Requests("delete", 1, 0),
                        new CountingStore.Requests("list", 2, 1));
        faulty.fail(1, Fault.FLIPPED_BYTE);
        assertThatThrownBy(store::check).hasMessageContaining("other bytes");
    }
}
