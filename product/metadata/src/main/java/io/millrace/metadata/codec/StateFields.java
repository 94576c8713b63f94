package io.millrace.metadata.codec;

import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/** Reads and writes typed state and its changes, in the format of {@link ImageFormatV9}. */
public final class StateFields {
    private static final Map<Class<?>, ValueFields> BY_TYPE = new ConcurrentHashMap<>();

    private StateFields() {}

    /** Returns the size of an entry in an image. */
    public static int bytesOf(StateChange<?, ?> entry) {
        MetadataWriter out = new MetadataWriter();
        write(out, entry);
        return out.toBytes().length;
    }

    static void write(MetadataWriter out, ClusterState state) {
        out.sortedByBytes(state.entries(), StateFields::write);
    }

    static ClusterState state(MetadataReader in) {
        return ClusterState.EMPTY.with(changes(in));
    }

    static void write(MetadataWriter out, List<StateChange<?, ?>> changes) {
        out.list(changes, change -> write(out, change));
    }

    static List<StateChange<?, ?>> changes(MetadataReader in) {
        return in.list(ImageFormatV9.MIN_CHANGE_BYTES, () -> {
            int id = in.int32();
            return change(
                    in,
                    StateParts.byId(id)
                            .orElseThrow(() -> MetadataFormatException.newer("Part " + id + " of the cluster state")));
        });
    }

    static void write(MetadataWriter out, DeletedTopics deleted) {
        out.list(new TreeMap<>(deleted.kept()).values(), kept -> {
            write(out.uuid(kept.id()), kept.state());
            out.int64(kept.stateBytes());
        });
    }

    /** Adds their state to the deleted topics. */
    static DeletedTopics deleted(MetadataReader in, DeletedTopics withoutState) {
        DeletedTopics deleted = withoutState;
        for (Kept kept : in.list(ImageFormatV9.MIN_DELETED_TOPIC_BYTES, () -> kept(in, withoutState))) {
            deleted = deleted.with(kept);
        }
        return deleted;
    }

    private static Kept kept(MetadataReader in, DeletedTopics deleted) {
        Uuid id = in.uuid();
        Kept kept = deleted.topic(id)
                .orElseThrow(() -> new MetadataFormatException("Damaged metadata: state of the unknown topic " + id));
        return new Kept(kept.topic(), kept.configs(), state(in), in.int64(), kept.deletedMs());
    }

    private static void write(MetadataWriter out, StateChange<?, ?> change) {
        StatePart<?, ?> part = change.part();
        fields(part.scope().keyType()).write(out.int32(part.id()), change.key());
        fields(part.valueType()).writeOptional(out, change.value());
    }

    private static <K, V> StateChange<K, V> change(MetadataReader in, StatePart<K, V> part) {
        Class<K> keyType = part.scope().keyType();
        K key = keyType.cast(fields(keyType).read(in));
        return part.change(key, fields(part.valueType()).readOptional(in).map(part.valueType()::cast));
    }

    private static ValueFields fields(Class<?> type) {
        return BY_TYPE.computeIfAbsent(type, ValueFields::of);
    }
}
