package io.millrace.metadata.state;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * The kind of key of a {@link StatePart}. The entries of a topic and of its partitions are deleted, kept and restored with the topic.
 *
 * @param <K> the type of the keys
 */
public final class StateScope<K> {
    /** At most one entry. */
    public static final StateScope<Single> CLUSTER = withoutTopic(Single.class);

    /** By broker id. The broker need not be registered. */
    public static final StateScope<Integer> BROKER = withoutTopic(Integer.class);

    /** By group id. The group need not exist. */
    public static final StateScope<String> GROUP = withoutTopic(String.class);

    /** By any other name. */
    public static final StateScope<String> NAME = withoutTopic(String.class);

    /** By topic name. */
    public static final StateScope<String> TOPIC = new StateScope<>(String.class, Optional::of, (_, topic) -> topic);

    public static final StateScope<TopicPartition> PARTITION = new StateScope<>(
            TopicPartition.class,
            key -> Optional.of(key.topic()),
            (key, topic) -> new TopicPartition(topic, key.partition()));

    private final Class<K> keyType;
    private final Function<K, Optional<String>> topicOfKey;
    private final BiFunction<K, String, K> keyInTopic;

    /** The only key of {@link #CLUSTER}. */
    public record Single() {
        public static final Single KEY = new Single();
    }

    private StateScope(
            Class<K> keyType, Function<K, Optional<String>> topicOfKey, BiFunction<K, String, K> keyInTopic) {
        this.keyType = keyType;
        this.topicOfKey = topicOfKey;
        this.keyInTopic = keyInTopic;
    }

    private static <K> StateScope<K> withoutTopic(Class<K> keyType) {
        return new StateScope<>(keyType, _ -> Optional.empty(), (key, _) -> key);
    }

    public Class<K> keyType() {
        return keyType;
    }

    Optional<String> topicOf(K key) {
        return topicOfKey.apply(key);
    }

    K inTopic(K key, String topic) {
        return keyInTopic.apply(key, topic);
    }
}
