package io.millrace.metadata.legacy;

import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Converts the entries of one part to configuration keys with text, and back.
 *
 * @param companions further names of the same resource, which are set and removed together with that of {@code place}
 * @param format returns the text for the name of {@code place}, and then one for each companion
 */
record HiddenKey<K, V>(
        StatePart<K, V> part,
        KeyPlace<K> place,
        List<String> companions,
        Function<V, List<String>> format,
        BiFunction<K, List<String>, V> parse) {

    static <K, V> HiddenKey<K, V> of(
            StatePart<K, V> part, KeyPlace<K> place, Function<V, String> format, Function<String, V> parse) {
        return new HiddenKey<>(
                part,
                place,
                List.of(),
                value -> List.of(format.apply(value)),
                (_, texts) -> parse.apply(texts.getFirst()));
    }

    static <K> HiddenKey<K, Boolean> ofMark(StatePart<K, Boolean> part, KeyPlace<K> place) {
        return of(part, place, _ -> "true", _ -> true);
    }

    static <K> HiddenKey<K, String> ofText(StatePart<K, String> part, KeyPlace<K> place) {
        return of(part, place, text -> text, text -> text);
    }

    /** Whether the name belongs to this part. */
    boolean hides(ConfigResource resource, String name) {
        return companions.contains(name) || place.keyAt().apply(resource, name).isPresent();
    }

    /** Returns the change that a name stands for: a removal if it is not among the values. */
    Optional<StateChange<K, V>> read(ConfigResource resource, String name, Map<String, String> values) {
        return place.keyAt().apply(resource, name).map(key -> {
            List<String> texts = names(key).stream()
                    .map(each -> values.getOrDefault(each, ""))
                    .toList();
            return values.containsKey(name) ? part.set(key, parse.apply(key, texts)) : part.remove(key);
        });
    }

    /** @param change one of this part */
    ConfigChange write(StateChange<?, ?> change) {
        K key = part.scope().keyType().cast(change.key());
        ConfigResource resource = place.resource().apply(key);
        List<String> names = names(key);
        if (change.value().isEmpty()) {
            return new ConfigChange(resource, Map.of(), names);
        }
        List<String> texts = format.apply(part.valueType().cast(change.value().get()));
        Map<String, String> set = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            set.put(names.get(i), texts.get(i));
        }
        return new ConfigChange(resource, set, List.of());
    }

    private List<String> names(K key) {
        return Stream.concat(Stream.of(place.name().apply(key)), companions.stream())
                .toList();
    }
}
