package io.millrace.metadata.state;

import java.util.Optional;
import java.util.Set;

/**
 * Declares one table of the {@link ClusterState}, and makes the changes of its entries.
 *
 * @param id identifies the part in commands and images. It is never used for another part
 * @param valueType an immutable type of Boolean, Integer, Long, String, enums, records, List, Map and Optional. The order of a
 *     record's components and the names of an enum's constants are stored
 * @param copies the copies of the cluster that get the entries
 */
public record StatePart<K, V>(
        int id, String name, StateScope<K> scope, Class<V> valueType, Set<CopyKind> copies, Set<Trait> traits) {

    public enum Trait {
        /** Elections depend on the part, so a change updates all partitions. */
        AFFECTS_ELECTIONS,
        /** Any broker may propose a value. The first one wins: a later one has no effect while the entry exists. */
        FIRST_VALUE_WINS,
        /** An operator has chosen the value, so a stand-alone broker must not lose it by joining a cluster. */
        SET_BY_OPERATOR
    }

    public StateChange<K, V> set(K key, V value) {
        return new StateChange<>(this, key, Optional.of(value));
    }

    public StateChange<K, V> remove(K key) {
        return new StateChange<>(this, key, Optional.empty());
    }

    /** @param value empty to remove the entry */
    public StateChange<K, V> change(K key, Optional<V> value) {
        return new StateChange<>(this, key, value);
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    @Override
    public String toString() {
        return name;
    }
}
