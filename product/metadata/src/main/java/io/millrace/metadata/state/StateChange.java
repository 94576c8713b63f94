package io.millrace.metadata.state;

import java.util.Optional;

/**
 * Sets or removes one entry of a {@link StatePart}.
 *
 * @param value empty to remove the entry
 */
public record StateChange<K, V>(StatePart<K, V> part, K key, Optional<V> value) {
    /** The topic to which the entry belongs, if any. */
    public Optional<String> topic() {
        return part.scope().topicOf(key);
    }

    /** The group to which the entry belongs, if any. */
    public Optional<String> group() {
        return part.scope().equals(StateScope.GROUP) ? Optional.of((String) key) : Optional.empty();
    }

    /** The same change for another topic. */
    public StateChange<K, V> inTopic(String topic) {
        return part.change(part.scope().inTopic(key, topic), value);
    }

    public StateChange<K, V> removal() {
        return part.remove(key);
    }

    /** Leaves out the value, which can be a secret. */
    @Override
    public String toString() {
        return (value.isPresent() ? "set " : "remove ") + part + " of " + key;
    }
}
