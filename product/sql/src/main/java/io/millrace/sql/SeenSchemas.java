package io.millrace.sql;

import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The schemas of the keys or values that a query has read, and the latest versions of their subjects. Older records get the defaults of the newest schema of their type. Safe for any thread. */
final class SeenSchemas {
    private record Key(SchemaId id, @Nullable String message) {}

    private record Seen(SchemaId id, String recordName, DeclaredType type) {}

    /**
     * The type of a value, as its own schema and the newest one declare it.
     *
     * @param defaults caches the defaults for each pair of types
     */
    record Version(DeclaredType own, DeclaredType newest, Map<List<DeclaredType>, Map<String, Object>> defaults)
            implements DeclaredType {
        static final Version NONE = new Version(DeclaredType.NONE, DeclaredType.NONE, Map.of());

        @Override
        public Kind kind() {
            return own.kind();
        }

        @Override
        public DeclaredType field(String name) {
            if (newest.equals(DeclaredType.NONE)) {
                return own.field(name);
            }
            return own.declares(name) ? nested(name) : newest.field(name);
        }

        private Version nested(String name) {
            return new Version(own.field(name), newest.field(name), defaults);
        }

        @Override
        public Version element() {
            return new Version(own.element(), newest.element(), defaults);
        }

        /** Adds the fields that the newest schema has introduced with a default, at any depth. */
        @Nullable
        Object withDefaults(@Nullable Object content) {
            if (newest.equals(DeclaredType.NONE)) {
                return content;
            }
            return switch (content) {
                case Map<?, ?> map -> {
                    Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
                    map.forEach((name, value) ->
                            fields.put(name, nested(String.valueOf(name)).withDefaults(value)));
                    defaults.computeIfAbsent(List.of(own, newest), _ -> newest.defaultsFor(own))
                            .forEach((name, value) -> fields.putIfAbsent(name, PartReader.withoutBranchNames(value)));
                    yield fields;
                }
                case List<?> list -> list.stream().map(element()::withDefaults).toList();
                case null, default -> content;
            };
        }
    }

    private final Map<Key, Seen> all = new ConcurrentHashMap<>();
    private final Map<String, Seen> newestByName = new ConcurrentHashMap<>();
    private final Map<List<DeclaredType>, Map<String, Object>> defaults = new ConcurrentHashMap<>();
    private final AtomicInteger changes = new AtomicInteger();

    /** @param message null for the first message of a schema */
    Version add(SchemaId id, ParsedSchema schema, @Nullable String message) throws SchemaMismatchException {
        var key = new Key(id, message);
        Seen seen = all.get(key);
        if (seen == null) {
            List<Integer> indexes = schema.messageIndexes(message);
            String name = schema.type() == SchemaType.JSON
                    ? ""
                    : schema.recordName(indexes).orElse("");
            seen = register(key, new Seen(id, name, schema.declaredType(indexes)));
        }
        Seen newest = newestByName.getOrDefault(seen.recordName(), seen);
        return new Version(seen.type(), newest.id().equals(id) ? DeclaredType.NONE : newest.type(), defaults);
    }

    boolean has(SchemaId id, @Nullable String message) {
        return all.containsKey(new Key(id, message));
    }

    /** Adds a schema that no record may have. It can have dropped the Protobuf message. */
    void addIfDeclared(SchemaId id, ParsedSchema schema, String recordName) {
        try {
            add(id, schema, schema.type() == SchemaType.PROTOBUF ? recordName : null);
        } catch (SchemaMismatchException withoutThatMessage) {
            // It has no defaults for these records.
        }
    }

    private synchronized Seen register(Key key, Seen seen) {
        Seen known = newestByName.get(seen.recordName());
        if (!all.containsKey(key)
                && !seen.recordName().isEmpty()
                && (known == null || isNewer(seen.id(), known.id()))) {
            newestByName.put(seen.recordName(), seen);
            changes.addAndGet(known == null ? 0 : 1);
        }
        all.put(key, seen);
        return seen;
    }

    /** GUIDs have no order, so the one that appears later counts as newer. */
    private static boolean isNewer(SchemaId id, SchemaId known) {
        return !(id instanceof SchemaId.Numeric(int number) && known instanceof SchemaId.Numeric(int earlier))
                || number > earlier;
    }

    /** Counts the schemas that have replaced the newest one of their type. */
    int changes() {
        return changes.get();
    }

    List<DeclaredType> types() {
        return all.values().stream().map(Seen::type).toList();
    }
}
