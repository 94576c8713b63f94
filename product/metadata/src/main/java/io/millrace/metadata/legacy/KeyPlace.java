package io.millrace.metadata.legacy;

import static io.millrace.metadata.ElectionSettings.ALL_BROKERS;

import io.millrace.metadata.state.StateScope.Single;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Maps the keys of a part to resources and names in the configuration, and back.
 *
 * @param keyAt returns the key that a resource and a name stand for, if they belong to the part
 */
record KeyPlace<K>(
        Function<K, ConfigResource> resource,
        Function<K, String> name,
        BiFunction<ConfigResource, String, Optional<K>> keyAt) {
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,9}");

    /** One name in the configuration of all brokers. */
    static KeyPlace<Single> ofCluster(String name) {
        return new KeyPlace<>(
                _ -> ALL_BROKERS,
                _ -> name,
                (resource, found) ->
                        Optional.of(Single.KEY).filter(_ -> found.equals(name) && resource.equals(ALL_BROKERS)));
    }

    /** The keys themselves as names in the configuration of all brokers. */
    static KeyPlace<String> ofClusterNamed(Set<String> names) {
        return new KeyPlace<>(
                _ -> ALL_BROKERS,
                key -> key,
                (resource, found) ->
                        Optional.of(found).filter(_ -> resource.equals(ALL_BROKERS) && names.contains(found)));
    }

    /** The prefix and the key in the configuration of all brokers. */
    static KeyPlace<String> withSuffix(String prefix) {
        return new KeyPlace<>(
                _ -> ALL_BROKERS,
                key -> prefix + key,
                (resource, found) -> suffix(prefix, found).filter(_ -> resource.equals(ALL_BROKERS)));
    }

    /** The prefix and a broker id in the configuration of all brokers. */
    static KeyPlace<Integer> withBrokerId(String prefix) {
        KeyPlace<String> text = withSuffix(prefix);
        return new KeyPlace<>(
                _ -> ALL_BROKERS,
                id -> prefix + id,
                (resource, found) -> text.keyAt.apply(resource, found).flatMap(KeyPlace::number));
    }

    /** One name in the configuration of each broker. */
    static KeyPlace<Integer> ofBroker(String name) {
        KeyPlace<String> text = of(ConfigResource.Type.BROKER, name);
        return new KeyPlace<>(
                id -> text.resource.apply(id.toString()),
                _ -> name,
                (resource, found) -> text.keyAt.apply(resource, found).flatMap(KeyPlace::number));
    }

    /** One name in the configuration of each resource of a type. */
    static KeyPlace<String> of(ConfigResource.Type type, String name) {
        return new KeyPlace<>(
                key -> new ConfigResource(type, key),
                _ -> name,
                (resource, found) ->
                        Optional.of(resource.name()).filter(_ -> resource.type() == type && found.equals(name)));
    }

    /** The prefix and the index of a partition in the configuration of its topic. */
    static KeyPlace<TopicPartition> withPartition(String prefix) {
        return new KeyPlace<>(
                key -> new ConfigResource(ConfigResource.Type.TOPIC, key.topic()),
                key -> prefix + key.partition(),
                (resource, found) -> suffix(prefix, found)
                        .filter(_ -> resource.type() == ConfigResource.Type.TOPIC)
                        .flatMap(KeyPlace::number)
                        .map(index -> new TopicPartition(resource.name(), index)));
    }

    private static Optional<String> suffix(String prefix, String name) {
        return name.startsWith(prefix) ? Optional.of(name.substring(prefix.length())) : Optional.empty();
    }

    private static Optional<Integer> number(String text) {
        return Optional.of(text)
                .filter(NUMBER.asMatchPredicate())
                .map(Long::valueOf)
                .filter(value -> value <= Integer.MAX_VALUE)
                .map(Long::intValue);
    }
}
