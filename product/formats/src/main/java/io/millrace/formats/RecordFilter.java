package io.millrace.formats;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A condition on records in the Common Expression Language (CEL), such as {@code value.total > 100 && key == "a"}.
 * docs/console.md lists the variables. A record for which the expression has no result, for example because it lacks a
 * field, does not match. Safe for any thread.
 */
public final class RecordFilter {
    private static final int LENGTH_MAX = 2_000;
    private static final int DEPTH_MAX = 32;
    private static final int PATTERN_SIZE_MAX = 1_000;
    private static final long EXPANDED_PATTERN_MAX = 1_000_000;
    private static final Pattern REPETITION = Pattern.compile("(\\d{1,4}),?\\}");
    private static final Cel CEL = CelFactory.plannerCelBuilder()
            .setOptions(CelOptions.current()
                    .enableHeterogeneousNumericComparisons(true)
                    .maxExpressionCodePointSize(LENGTH_MAX)
                    .maxParseRecursionDepth(DEPTH_MAX)
                    .build())
            .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
            .addVar("key", SimpleType.DYN)
            .addVar("value", SimpleType.DYN)
            .addVar("keyText", SimpleType.STRING)
            .addVar("valueText", SimpleType.STRING)
            .addVar("headers", MapType.create(SimpleType.STRING, SimpleType.DYN))
            .addVar("time", SimpleType.TIMESTAMP)
            .addVar("now", SimpleType.TIMESTAMP)
            .addVar("partition", SimpleType.INT)
            .addVar("offset", SimpleType.INT)
            .setResultType(SimpleType.BOOL)
            .build();

    private final CelRuntime.Program program;
    private volatile @Nullable String lastError;

    private RecordFilter(CelRuntime.Program program) {
        this.program = program;
    }

    /** @throws IllegalArgumentException if the expression is invalid. The message is meant for the user */
    public static RecordFilter compile(String expression) {
        try {
            CelAbstractSyntaxTree tree = CEL.compile(expression, "filter").getAst();
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .map(node -> node.expr().callOrDefault())
                    .filter(call -> call.function().equals("matches"))
                    .forEach(call -> checkPattern(call.args().getLast()));
            return new RecordFilter(CEL.createProgram(tree));
        } catch (CelValidationException | CelEvaluationException | PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "Invalid filter: " + String.valueOf(e.getMessage()).replace("ERROR: filter:", "")
                            + "\nUse key, value, headers, time, partition and offset, for example: value.id == 17",
                    e);
        }
    }

    /** Compiling expands counted repetitions, so their product is limited first. */
    private static void checkPattern(CelExpr argument) {
        if (argument.getKind() != CelExpr.ExprKind.Kind.CONSTANT) {
            throw new IllegalArgumentException("Invalid filter: write the pattern of matches() as a string in quotes");
        }
        String pattern = argument.constant().stringValue();
        double expanded = pattern.length();
        for (Matcher count = REPETITION.matcher(pattern); count.find(); ) {
            expanded *= Math.max(1, Integer.parseInt(count.group(1)));
        }
        if (expanded > EXPANDED_PATTERN_MAX || Pattern.compile(pattern).programSize() > PATTERN_SIZE_MAX) {
            throw new IllegalArgumentException(
                    "Invalid filter: the pattern " + pattern + " is too large. Use + or * instead of counts");
        }
    }

    /** @throws IllegalArgumentException if the expression needs too much work for this record. The message is meant for the user */
    public boolean matches(RecordFields fields) {
        Map<String, Object> variables = new HashMap<>();
        FilterBudget budget = new FilterBudget(fields);
        boolean matches = false;
        try {
            matches = program.trace(
                            name -> Optional.ofNullable(variables.computeIfAbsent(name, _ -> variable(name, fields))),
                            (_, result) -> budget.charge(result))
                    .equals(true);
        } catch (CelEvaluationException e) {
            lastError = e.getMessage();
        }
        budget.requireNotExceeded(); // CEL's || and && absorb errors
        return matches;
    }

    /** The latest reason why the expression had no result for a record. It explains a search that finds nothing. */
    public Optional<String> lastError() {
        return Optional.ofNullable(lastError);
    }

    private static @Nullable Object variable(String name, RecordFields fields) {
        return switch (name) {
            case "key" -> decoded(fields.key());
            case "value" -> decoded(fields.value());
            case "keyText" -> text(fields.key());
            case "valueText" -> text(fields.value());
            case "headers" -> headers(fields);
            case "time" -> Instant.ofEpochMilli(fields.timestampMs());
            case "now" -> Instant.now();
            case "partition" -> Long.valueOf(fields.partition());
            case "offset" -> Long.valueOf(fields.offset());
            default -> null;
        };
    }

    private static Map<String, Object> headers(RecordFields fields) {
        Map<String, Object> headers = new HashMap<>();
        for (Header header : fields.headers()) {
            headers.put(header.key(), header.value() == null ? NullValue.NULL_VALUE : Utils.utf8(header.value()));
        }
        return headers;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "" : Utils.utf8(Utils.toArray(bytes.duplicate()));
    }

    private static Object decoded(@Nullable ByteBuffer bytes) {
        return celValue(bytes == null ? null : DecodedBytes.guess(bytes).content());
    }

    private static Object celValue(@Nullable Object content) {
        return switch (content) {
            case null -> NullValue.NULL_VALUE;
            case byte[] bytes -> CelByteString.of(bytes);
            case Integer small -> small.longValue();
            case BigInteger large -> large.doubleValue();
            case List<?> list -> list.stream().map(RecordFilter::celValue).toList();
            case Map<?, ?> map -> {
                Map<Object, Object> converted = new LinkedHashMap<>();
                map.forEach((name, value) -> converted.put(name, celValue(value)));
                yield converted;
            }
            default -> content;
        };
    }
}
