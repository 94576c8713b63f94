package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Follows the references of a JSON Schema.
 *
 * @param draft the value of its {@code $schema}
 * @param imports the other files, by their names in references
 * @param mayVisit is asked before each parent, and so limits the work
 */
record JsonSchemaReferences(String draft, Map<String, JsonNode> imports, BooleanSupplier mayVisit) {
    /** A part of a schema, and the document of the references within it. */
    record Target(JsonNode document, JsonNode part) {}

    /** A part with an id of its own is the document of the references within it. Up to draft 7, an id beside a reference is ignored. */
    JsonNode documentOf(JsonNode part, JsonNode outer) {
        JsonNode id = part.path(draft.contains("draft-04") ? "id" : "$id");
        return id.isTextual() && !id.asText().startsWith("#") && (!part.has("$ref") || draft.contains("draft/20"))
                ? part
                : outer;
    }

    /** The part is missing if the reference is no pointer. */
    Target target(JsonNode document, String reference) {
        String[] nameAndPointer = reference.split("#", 2);
        JsonNode file = nameAndPointer[0].isEmpty()
                ? document
                : imports.getOrDefault(nameAndPointer[0], MissingNode.getInstance());
        String pointer = nameAndPointer.length == 1 ? "" : unescape(nameAndPointer[1]);
        if (!pointer.isEmpty() && !pointer.startsWith("/")) {
            return new Target(file, MissingNode.getInstance());
        }
        JsonNode enclosing = file;
        for (int end = pointer.indexOf('/', 1); end > 0; end = pointer.indexOf('/', end + 1)) {
            enclosing = documentOf(file.at(pointer.substring(0, end)), enclosing);
        }
        return new Target(enclosing, file.at(pointer));
    }

    private static String unescape(String fragment) {
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEscaped) {
            return fragment;
        }
    }

    /** Returns the parts that describe the same value as this one, each once, and itself last. */
    List<Target> parentsFirst(Target child) {
        List<Target> found = new ArrayList<>();
        addParentsFirst(child, Collections.newSetFromMap(new IdentityHashMap<>()), found);
        return found;
    }

    private void addParentsFirst(Target child, Set<JsonNode> seen, List<Target> found) {
        JsonNode part = child.part;
        if (!mayVisit.getAsBoolean() || !seen.add(part)) {
            return;
        }
        JsonNode document = documentOf(part, child.document);
        if (part.has("$ref")) {
            addParentsFirst(target(document, part.path("$ref").asText()), seen, found);
        }
        List<JsonNode> choices = JsonSchemaKeywords.choicesBesideNull(part);
        Stream.concat(part.path("allOf").valueStream(), choices.stream().filter(_ -> choices.size() == 1))
                .forEach(parent -> addParentsFirst(new Target(document, parent), seen, found));
        found.add(new Target(document, part));
    }
}
