package io.millrace.metadata.config;

import static io.millrace.metadata.ElectionSettings.ALL_BROKERS;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.pcollections.PMap;

/**
 * Decides whether the brokers use the same object store. Each broker announces its {@code remote.storage.url}. When all have the same,
 * one of them writes a {@link Marker}. The URL can change until the store has records of a topic. Pure.
 *
 * <p>Both are stored with the configuration of brokers, under names that clients neither see nor set.
 */
public final class AgreedStore {
    private static final String URL = "millrace.remote.url";
    private static final String MARKER = "millrace.remote.marker";

    private AgreedStore() {}

    /** An object that identifies the store. The same URL can lead to different ones: by another endpoint, or by a missing mount. */
    public record Marker(String url, String key) {
        public ChangeConfigs proposal() {
            return new ChangeConfigs(
                    List.of(new ConfigChange(ALL_BROKERS, Map.of(MARKER, url + ' ' + key), List.of())));
        }
    }

    public static Optional<Marker> marker(ClusterImage image) {
        return Optional.ofNullable(image.configs(ALL_BROKERS).get(MARKER))
                .map(text -> new Marker(text.substring(0, text.indexOf(' ')), text.substring(text.indexOf(' ') + 1)));
    }

    /** Undoes a change of the marker: the first proposal wins, and it is removed only while the store has no records. */
    public static PMap<String, String> keep(
            ClusterImage image, PMap<String, String> before, PMap<String, String> after) {
        String marker = before.get(MARKER);
        return marker == null || (!after.containsKey(MARKER) && !hasRemoteRecords(image))
                ? after
                : after.plus(MARKER, marker);
    }

    /** Returns the command that announces the URL of a broker, unless the cluster knows it or is below the feature level. */
    public static Optional<ChangeConfigs> announcement(ClusterImage image, int brokerId, Optional<String> url) {
        if (image.featureLevel() < FeatureLevel.TIERED_STORAGE
                || announced(image, brokerId).equals(url)) {
            return Optional.empty();
        }
        List<ConfigChange> changes = new ArrayList<>();
        changes.add(new ConfigChange(
                resource(brokerId),
                url.map(own -> Map.of(URL, own)).orElse(Map.of()),
                url.isPresent() ? List.of() : List.of(URL)));
        if (marker(image)
                .filter(marker -> !url.equals(Optional.of(marker.url())))
                .isPresent()) {
            changes.add(new ConfigChange(ALL_BROKERS, Map.of(), List.of(MARKER)));
        }
        return Optional.of(new ChangeConfigs(changes));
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
        if (image.featureLevel() < FeatureLevel.TIERED_STORAGE) {
            return Optional.of(FeatureLevel.tooLowMessage("Tiered storage", FeatureLevel.TIERED_STORAGE, image));
        }
        Stream<Integer> others = image.brokers().values().stream()
                .filter(broker -> !broker.fenced() && broker.id() != brokerId)
                .map(BrokerRegistration::id);
        return others.filter(id -> !announced(image, id).equals(Optional.of(url)))
                .min(Comparator.naturalOrder())
                .map(id -> "Broker " + brokerId + " has " + BrokerRemoteKeys.URL + '=' + url + ", but broker " + id
                        + " has " + announced(image, id).orElse("none") + ". Start all brokers with the same value");
    }

    private static boolean hasRemoteRecords(ClusterImage image) {
        return image.remote().topics().values().stream()
                .anyMatch(topic -> !topic.partitions().isEmpty());
    }

    private static Optional<String> announced(ClusterImage image, int brokerId) {
        return Optional.ofNullable(image.configs(resource(brokerId)).get(URL));
    }

    private static ConfigResource resource(int brokerId) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId));
    }
}
