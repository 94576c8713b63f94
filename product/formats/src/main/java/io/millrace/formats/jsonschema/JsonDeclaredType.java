package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.DeclaredType;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** The declared type of a JSON value, from the {@code format} of all subschemas that can apply to it. */
record JsonDeclaredType(LinkedSchema schema, List<JsonNode> parts) implements DeclaredType {
    static DeclaredType of(LinkedSchema schema, List<JsonNode> subschemas) {
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<JsonNode> pending = new ArrayDeque<>(subschemas);
        while (!pending.isEmpty()) {
            JsonNode part = pending.remove();
            if (seen.add(part)) {
                pending.addAll(schema.conjuncts(part));
                part.path("anyOf").forEach(pending::add);
                part.path("oneOf").forEach(pending::add);
            }
        }
        return new JsonDeclaredType(schema, List.copyOf(seen));
    }

    @Override
    public Kind kind() {
        if (hasFormat("date-time")) {
            return Kind.TIMESTAMP;
        }
        return hasFormat("date") ? Kind.DATE : Kind.OTHER;
    }

    private boolean hasFormat(String format) {
        return parts.stream().anyMatch(part -> part.path("format").asText().equals(format));
    }

    @Override
    public DeclaredType field(String name) {
        return of(
                schema,
                parts.stream()
                        .map(part -> part.path("properties").has(name)
                                ? part.path("properties").path(name)
                                : part.path("additionalProperties"))
                        .toList());
    }

    @Override
    public boolean declares(String name) {
        return parts.stream()
                .anyMatch(part -> part.path("properties").has(name)
                        || part.path("additionalProperties").isObject());
    }

    @Override
    public DeclaredType element() {
        return of(schema, parts.stream().map(part -> part.path("items")).toList());
    }
}
