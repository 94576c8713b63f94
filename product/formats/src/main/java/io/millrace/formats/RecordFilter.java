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
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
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
            .addFunctionDeclarations(FilterTimes.DECLARATION)
            .addFunctionBindings(FilterTimes.BINDING)
            .setResultType(SimpleType.BOOL)
            .build();

    private final CelRuntime.Program program;
    private final RecordDecoding decoding;
    private final NamedFields ofKey;
    private final NamedFields ofValue;
    private final AtomicLong undecodedRecords = new AtomicLong();
    private volatile @Nullable String lastError;
    private volatile @Nullable String lastDecodingProblem;

    private RecordFilter(CelAbstractSyntaxTree tree, RecordDecoding decoding) throws CelEvaluationException {
        this.program = CEL.createProgram(tree);
        this.ofKey = NamedFields.of("key", tree);
        this.ofValue = NamedFields.of("value", tree);
        this.decoding = decoding;
    }

    /** Compiles a filter that has no schemas. */
    public static RecordFilter compile(String expression) {
        return compile(expression, RecordDecoding.WITHOUT_REGISTRY);
    }

    /** @throws IllegalArgumentException if the expression is invalid. The message is meant for the user */
    public static RecordFilter compile(String expression, RecordDecoding decoding) {
        try {
            CelAbstractSyntaxTree tree = CEL.compile(expression, "filter").getAst();
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .map(node -> node.expr().callOrDefault())
                    .filter(call -> call.function().equals("matches"))
                    .forEach(call -> checkPattern(call.args().getLast()));
            return new RecordFilter(CEL.check(FilterTimes.convertFields(tree)).getAst(), decoding);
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

    /**
     * Blocks while a schema is fetched. The messages of the exceptions are meant for the user.
     *
     * @throws IllegalArgumentException if the expression needs too much work for this record
     * @throws UncheckedIOException if the expression reads a key or value whose schema cannot be fetched
     */
    public boolean matches(RecordFields fields) {
        FilterVariables variables = new FilterVariables(fields, decoding, ofKey, ofValue);
        FilterBudget budget = new FilterBudget(fields);
        boolean matches = false;
        try {
            matches = program.trace(variables::find, (_, result) -> budget.charge(result))
                    .equals(true);
        } catch (CelEvaluationException e) {
            lastError = e.getMessage();
        }
        budget.requireNotExceeded(); // CEL's || and && absorb errors
        variables.requireRegistryResponded();
        String problem = variables.decodingProblem();
        if (problem != null && !matches) {
            lastDecodingProblem = problem;
            undecodedRecords.incrementAndGet();
        }
        return matches;
    }

    /** The latest reason why the expression had no result for a record. It explains a search that finds nothing. */
    public Optional<String> lastError() {
        return Optional.ofNullable(lastError);
    }

    /** A sentence about the records that did not match and could not be decoded. It matters also if other records match. */
    public Optional<String> undecodedWarning() {
        String problem = lastDecodingProblem;
        long count = undecodedRecords.get();
        if (count == 0) {
            return Optional.empty();
        }
        return Optional.of(
                count == 1
                        ? "The filter skipped 1 record that it could not decode: " + problem
                        : "The filter skipped " + count + " records that it could not decode. The last one: "
                                + problem);
    }
}
