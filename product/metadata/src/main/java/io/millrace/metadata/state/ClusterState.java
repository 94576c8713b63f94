package io.millrace.metadata.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/** The entries of all {@link StatePart}s of a cluster, or those of one topic. Immutable. */
public final class ClusterState {
    public static final ClusterState EMPTY = new ClusterState(TreePMap.empty(Comparator.comparingInt(StatePart::id)));

    /** Has no empty tables. Each has the types of its part, because only a {@link StateChange} adds entries. */
    private final PMap<StatePart<?, ?>, PMap<Object, Object>> tables;

    private ClusterState(PMap<StatePart<?, ?>, PMap<Object, Object>> tables) {
        this.tables = tables;
    }

    public <K, V> Optional<V> get(StatePart<K, V> part, K key) {
        return Optional.ofNullable(table(part).get(key)).map(part.valueType()::cast);
    }

    public <V> Optional<V> get(StatePart<StateScope.Single, V> part) {
        return get(part, StateScope.Single.KEY);
    }

    public <K> boolean has(StatePart<K, ?> part, K key) {
        return table(part).containsKey(key);
    }

    /** Whether the part has any entry. */
    public boolean has(StatePart<?, ?> part) {
        return tables.containsKey(part);
    }

    /** Returns the keys of a part, in no order. */
    public <K> Set<K> keys(StatePart<K, ?> part) {
        return has(part)
                ? Set.copyOf(table(part).keySet().stream()
                        .map(part.scope().keyType()::cast)
                        .toList())
                : Set.of();
    }

    /** The parts that have entries, by their ids. */
    public Set<StatePart<?, ?>> parts() {
        return tables.keySet();
    }

    public boolean isEmpty() {
        return tables.isEmpty();
    }

    /** Returns each entry as the change that sets it. */
    public List<StateChange<?, ?>> entries() {
        return parts().stream().<StateChange<?, ?>>flatMap(this::entries).toList();
    }

    private <K, V> Stream<StateChange<K, V>> entries(StatePart<K, V> part) {
        return table(part).keySet().stream().map(key -> entry(part, key));
    }

    /** Returns the change that gives the key the value that it has here. */
    private <K, V> StateChange<K, V> entry(StatePart<K, V> part, Object key) {
        K typedKey = part.scope().keyType().cast(key);
        return part.change(typedKey, get(part, typedKey));
    }

    public ClusterState with(StateChange<?, ?> change) {
        PMap<Object, Object> before = table(change.part());
        PMap<Object, Object> after = change.value()
                .map(value -> before.plus(change.key(), value))
                .orElseGet(() -> before.minus(change.key()));
        return new ClusterState(after.isEmpty() ? tables.minus(change.part()) : tables.plus(change.part(), after));
    }

    public ClusterState with(Collection<? extends StateChange<?, ?>> changes) {
        ClusterState state = this;
        for (StateChange<?, ?> change : changes) {
            state = state.with(change);
        }
        return state;
    }

    /** Returns the entries of a topic and of its partitions. */
    public ClusterState ofTopic(String topic) {
        List<StateChange<?, ?>> found = new ArrayList<>();
        for (StatePart<?, ?> part : parts()) {
            if (part.scope().equals(StateScope.TOPIC)) {
                found.add(entry(part, topic));
            } else if (part.scope().equals(StateScope.PARTITION)) {
                entries(part)
                        .filter(entry -> entry.topic().equals(Optional.of(topic)))
                        .forEach(found::add);
            }
        }
        return EMPTY.with(found);
    }

    /** Returns the parts that go into a copy. */
    public ClusterState copiedTo(CopyKind copy) {
        return new ClusterState(tables.minusAll(
                parts().stream().filter(part -> !part.copies().contains(copy)).toList()));
    }

    /** Returns the changes that turn this state into another. */
    public List<StateChange<?, ?>> changesTo(ClusterState after) {
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (StateChange<?, ?> entry : entries()) {
            if (!after.table(entry.part()).containsKey(entry.key())) {
                changes.add(entry.removal());
            }
        }
        for (StateChange<?, ?> entry : after.entries()) {
            if (!entry.equals(entry(entry.part(), entry.key()))) {
                changes.add(entry);
            }
        }
        return changes;
    }

    private PMap<Object, Object> table(StatePart<?, ?> part) {
        return tables.getOrDefault(part, HashTreePMap.empty());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ClusterState state && tables.equals(state.tables);
    }

    @Override
    public int hashCode() {
        return tables.values().stream().mapToInt(Map::hashCode).sum();
    }

    /** Leaves out the values, which can be secrets. */
    @Override
    public String toString() {
        return entries().toString();
    }
}
