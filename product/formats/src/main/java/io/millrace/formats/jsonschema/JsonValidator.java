package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.path.NodePath;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.ValuePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Validates JSON against a linked schema with networknt's validator, in time that is linear in the sizes of both. */
final class JsonValidator {
    static final int NESTED_KEYWORDS_MAX = 600;
    private static final long STEPS_BASE = 50_000;
    private static final long STEPS_PER_SUBSCHEMA = 20;
    private static final long STEPS_PER_BYTE = 100;
    /** Beyond this, a payload gets fewer steps for each further byte. */
    private static final long STEPS_AT_FULL_RATE = 10_000_000;

    private static final long STEPS_PER_FURTHER_BYTE = 4;
    private static final long STEPS_PER_COMPILED_NODE = 3;
    private static final int REASON_LENGTH_MAX = 300;

    private static final SchemaRegistry COMPILER = SchemaRegistry.withDialect(
            BoundedKeywords.dialect(),
            builder -> builder.schemaLoader(loader -> loader.allow(address -> false))
                    .schemaRegistryConfig(SchemaRegistryConfig.builder()
                            .locale(Locale.ENGLISH)
                            .regularExpressionFactory(pattern -> text -> BoundedKeywords.isFound(pattern, text))
                            .build()));

    private final LinkedSchema schema;
    private final List<Schema> targets = new ArrayList<>();

    /** @param field the top-level field that has the fault */
    record Violation(ValuePath path, @Nullable String field, String reason) {}

    JsonValidator(LinkedSchema schema) throws InvalidSchemaException {
        this.schema = schema;
        try {
            schema.targets().forEach(target -> targets.add(COMPILER.getSchema(target)));
        } catch (SchemaException e) {
            throw new InvalidSchemaException(SchemaJson.excerpt(String.valueOf(e.getMessage()), REASON_LENGTH_MAX), e);
        }
    }

    LinkedSchema schema() {
        return schema;
    }

    Optional<Violation> check(JsonNode value, int sizeBytes) {
        long steps = STEPS_BASE
                + STEPS_PER_SUBSCHEMA * schema.size()
                + Math.min(STEPS_PER_BYTE * sizeBytes, STEPS_AT_FULL_RATE + STEPS_PER_FURTHER_BYTE * sizeBytes);
        try {
            List<Error> errors = errors(targets.getFirst(), value, new StepBudget(steps, NESTED_KEYWORDS_MAX));
            return errors.isEmpty() ? Optional.empty() : Optional.of(violation(errors));
        } catch (StepBudget.Exhausted e) {
            return Optional.of(new Violation(
                    ValuePath.ROOT,
                    null,
                    "its validation takes " + e.getMessage() + ". Simplify the schema's combinations and patterns"));
        }
    }

    /** A test for values against one subschema. */
    Predicate<JsonNode> test(JsonNode subschema, StepBudget budget) {
        budget.charge(STEPS_PER_COMPILED_NODE * nodes(subschema));
        Schema compiled = COMPILER.getSchema(subschema);
        return value -> errors(compiled, value, budget).isEmpty();
    }

    private static long nodes(JsonNode json) {
        return 1 + json.valueStream().mapToLong(JsonValidator::nodes).sum();
    }

    private List<Error> errors(Schema compiled, JsonNode value, StepBudget budget) {
        ExecutionContext context = compiled.createExecutionContext();
        ScopedValue.where(BoundedKeywords.RUNNING, new BoundedKeywords.Validation(schema, targets, budget))
                .run(() -> compiled.validate(context, value));
        return context.getErrors();
    }

    /** Several errors are the branches of a combination. The branch that got furthest is most likely the intended one. */
    private static Violation violation(List<Error> errors) {
        Error chosen = errors.getFirst();
        for (Error error : errors) {
            chosen = relevance(error) > relevance(chosen) ? error : chosen;
        }
        ValuePath path = ValuePath.ROOT;
        NodePath location = chosen.getInstanceLocation();
        for (int i = 0; i < location.getNameCount(); i++) {
            Object step = location.getElement(i);
            path = path.then(step instanceof Integer ? "[" + step + "]" : step.toString());
        }
        String field = location.getNameCount() == 0 ? chosen.getProperty() : path.firstStep();
        return new Violation(path, field, SchemaJson.excerpt(chosen.getMessage(), REASON_LENGTH_MAX));
    }

    private static int relevance(Error error) {
        int ofKeyword = switch (String.valueOf(error.getKeyword())) {
            case "oneOf" -> 0;
            case "type" -> error.getSchemaNode().asText().equals("null") ? 1 : 2;
            default -> 3;
        };
        return 4 * error.getInstanceLocation().getNameCount() + ofKeyword;
    }
}
