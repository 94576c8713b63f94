package io.millrace.coordinator;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** A hash map whose changes the {@link UndoLog} can undo. Values are never null. */
public final class UndoMap<K, V> {
    private final Map<K, V> entries = new HashMap<>();
    private final UndoLog undo;
    private final ToLongBiFunction<K, V> heapBytes;
    private final Function<K, @Nullable String> owner;

    /** Creates a map whose entries are counted elsewhere. */
    public UndoMap(UndoLog undo) {
        this(undo, (_, _) -> 0);
    }

    /** @param heapBytes estimates an entry for {@link UndoLog#heapBytes}; equal entries must have equal sizes */
    public UndoMap(UndoLog undo, ToLongBiFunction<K, V> heapBytes) {
        this(undo, heapBytes, _ -> null);
    }

    /** @param owner names the group or transactional id for which an entry counts in the {@link OwnerLimits} */
    public UndoMap(UndoLog undo, ToLongBiFunction<K, V> heapBytes, Function<K, @Nullable String> owner) {
        this.owner = owner;
        this.undo = undo;
        this.heapBytes = heapBytes;
    }

    public @Nullable V get(K key) {
        return entries.get(key);
    }

    public void put(K key, V value) {
        addUndoStep(key, set(key, value));
    }

    public void remove(K key) {
        V before = set(key, null);
        if (before != null) {
            addUndoStep(key, before);
        }
    }

    private void addUndoStep(K key, @Nullable V before) {
        undo.add(() -> set(key, before));
    }

    private @Nullable V set(K key, @Nullable V value) {
        V before = value == null ? entries.remove(key) : entries.put(key, value);
        undo.addHeapBytes(owner.apply(key), sizeOf(key, value) - sizeOf(key, before));
        return before;
    }

    private long sizeOf(K key, @Nullable V value) {
        return value == null ? 0 : heapBytes.applyAsLong(key, value);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public int size() {
        return entries.size();
    }

    /** An unmodifiable view. */
    public Collection<V> values() {
        return Collections.unmodifiableCollection(entries.values());
    }

    /** An unmodifiable view. */
    public Collection<Map.Entry<K, V>> entries() {
        return Collections.unmodifiableCollection(entries.entrySet());
    }
}
