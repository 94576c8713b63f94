package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.millrace.connect.converter.JsonSchemaReferences.Target;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds the defaults that apply where parts of a JSON Schema inherit from others. A child often overrides a default without repeating the
 * type, or allows only other values. A result is missing if no part has a default, and JSON's null if a child has removed it.
 */
record InheritedDefaults(JsonSchemaReferences references) {
    JsonNode ofValue(List<Target> parentsFirst) {
        return last(MissingNode.getInstance(), parentsFirst);
    }

    Map<String, JsonNode> ofProperties(List<Target> parentsFirst) {
        Map<String, JsonNode> defaults = new HashMap<>();
        for (Target owner : parentsFirst) {
            owner.part()
                    .path("properties")
                    .forEachEntry((name, property) -> defaults.put(
                            name,
                            last(
                                    defaults.getOrDefault(name, MissingNode.getInstance()),
                                    references.parentsFirst(new Target(owner.document(), property)))));
        }
        return defaults;
    }

    private JsonNode last(JsonNode inherited, List<Target> parentsFirst) {
        JsonNode last = inherited;
        for (Target each : parentsFirst) {
            if (each.part().has("default")) {
                last = each.part().path("default");
            } else if (!last.isMissingNode() && forbids(each, last)) {
                last = NullNode.getInstance();
            }
        }
        return last;
    }

    private boolean forbids(Target target, JsonNode value) {
        List<JsonNode> choices = JsonSchemaKeywords.choicesBesideNull(target.part());
        return hasOtherLiterals(target.part(), value)
                || (!choices.isEmpty()
                        && choices.stream()
                                .allMatch(choice ->
                                        references.parentsFirst(new Target(target.document(), choice)).stream()
                                                .anyMatch(each -> hasOtherLiterals(each.part(), value))));
    }

    private static boolean hasOtherLiterals(JsonNode part, JsonNode value) {
        Predicate<JsonNode> isSame = other -> (other.isNumber() && value.isNumber())
                ? other.decimalValue().compareTo(value.decimalValue()) == 0
                : other.equals(value);
        return (part.has("const") && !isSame.test(part.path("const")))
                || (part.has("enum") && part.path("enum").valueStream().noneMatch(isSame));
    }
}
