package io.millrace.metadata.config;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StateScope.Single;
import io.millrace.metadata.state.StoreMarker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether the brokers use the same object store. Each broker announces its {@code remote.storage.url}. When all have the same,
 * one of them writes a {@link StoreMarker}. The URL can change until the store has records of a topic. Pure.
 */
public final class AgreedStore {
    private AgreedStore() {}

    /** The first proposal wins. */
    public static ChangeState proposal(StoreMarker marker) {
        return new ChangeState(StateParts.STORE_MARKER.set(Single.KEY, marker));
    }

    public static Optional<StoreMarker> marker(ClusterImage image) {
        return image.state().get(StateParts.STORE_MARKER);
    }

    /** Returns the command that announces the URL of a broker, unless the cluster knows it. */
    public static Optional<ChangeState> announcement(ClusterImage image, int brokerId, Optional<String> url) {
        if (announced(image, brokerId).equals(url)) {
            return Optional.empty();
        }
        List<StateChange<?, ?>> changes = new ArrayList<>();
        changes.add(StateParts.STORE_URLS.change(brokerId, url));
        if (marker(image)
                .filter(marker -> !url.equals(Optional.of(marker.url())))
                .isPresent()) {
            changes.add(StateParts.STORE_MARKER.remove(Single.KEY));
        }
        return Optional.of(new ChangeState(changes));
    }

    /** Returns why a broker with this URL must not run: it could not serve the tiered topics, or would scatter their records. */
    public static Optional<String> conflict(ClusterImage image, Optional<String> url) {
        if (image.remote().topics().isEmpty()) {
            return Optional.empty();
        }
        List<String> valid = marker(image)
                .map(marker -> List.of(marker.url()))
                .orElseGet(() -> image.brokers().keySet().stream()
                        .flatMap(id -> announced(image, id).stream())
                        .distinct()
                        .sorted()
                        .toList());
        String next = "Start it with " + BrokerRemoteKeys.URL + (valid.isEmpty() ? "" : '=' + valid.getFirst());
        if (url.isEmpty()) {
            return Optional.of("the cluster has tiered topics, but this broker has no object store. " + next);
        }
        return valid.isEmpty() || valid.contains(url.get()) || !hasRemoteRecords(image)
                ? Optional.empty()
                : Optional.of("the records of the cluster's tiered topics are not in " + url.get() + ". " + next);
    }

    /** Returns why the cluster cannot start to use the URL of a broker yet. Fenced brokers meet {@link #conflict} when they return. */
    public static Optional<String> obstacle(ClusterImage image, int brokerId, String url) {
        Stream<Integer> others = image.brokers().values().stream()
                .filter(broker -> !broker.fenced() && broker.id() != brokerId)
                .map(BrokerRegistration::id);
        return others.filter(id -> !announced(image, id).equals(Optional.of(url)))
                .min(Comparator.naturalOrder())
                .map(id -> "Broker " + brokerId + " has " + BrokerRemoteKeys.URL + '=' + url + ", but broker " + id
                        + " has " + announced(image, id).orElse("none") + ". Start all brokers with the same value");
    }

    public static boolean hasRemoteRecords(ClusterImage image) {
        return image.remote().topics().values().stream()
                .anyMatch(topic -> !topic.partitions().isEmpty());
    }

    private static Optional<String> announced(ClusterImage image, int brokerId) {
        return image.state().get(StateParts.STORE_URLS, brokerId);
    }
}
