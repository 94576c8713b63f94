package io.millrace.formats;

import com.google.common.base.Throwables;
import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.bundle.Cel;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelErrorCode;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.NullValue;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A condition on records in the Common Expression Language (CEL), such as {@code value.total > 100 && key == "a"}.
 * docs/console.md lists the variables. A record does not match if it lacks a field that the expression needs, or has
 * null there. Any other expression without a result fails. Safe for any thread.
 */
public final class RecordFilter {
    private static final int LENGTH_MAX = 2_000;
    private static final int DEPTH_MAX = 32;
    private static final int PATTERN_SIZE_MAX = 1_000;
    private static final long EXPANDED_PATTERN_MAX = 1_000_000;
    private static final Pattern REPETITION = Pattern.compile("(\\d{1,4}),?\\}");
    private static final Pattern TEXT_OR_FRACTION =
            Pattern.compile("\"(?:\\\\.|[^\"])*\"|'(?:\\\\.|[^'])*'|(\\d+\\.\\d+)");
    private static final Set<CelErrorCode> ABSENT =
            Set.of(CelErrorCode.ATTRIBUTE_NOT_FOUND, CelErrorCode.INDEX_OUT_OF_BOUNDS);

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
            .addFunctionDeclarations(FilterOperators.DECLARATIONS)
            .addFunctionBindings(FilterOperators.BINDINGS)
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
            CelAbstractSyntaxTree tree = check(CEL.parse(expression, "filter").getAst());
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .map(node -> node.expr().callOrDefault())
                    .filter(call -> call.function().equals("matches"))
                    .forEach(call -> checkPattern(call.args().getLast()));
            checkFractions(expression);
            CelAbstractSyntaxTree withTimes =
                    CEL.check(FilterTimes.convertFields(tree)).getAst();
            return new RecordFilter(
                    CEL.check(FilterOperators.replace(withTimes)).getAst(), decoding);
        } catch (CelValidationException | CelEvaluationException | PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "Invalid filter: " + String.valueOf(e.getMessage()).replace("ERROR: filter:", "")
                            + "\nUse key, value, headers, time, partition and offset, for example: value.id == 17 && time > \"2026-01-31T12:00:00Z\"",
                    e);
        }
    }

    /** Reports the errors of the original, because a changed tree has no positions. */
    private static CelAbstractSyntaxTree check(CelAbstractSyntaxTree parsed) throws CelValidationException {
        CelValidationResult strict = CEL.check(parsed);
        CelValidationResult result = strict.hasError() ? CEL.check(FilterLiterals.loosen(parsed)) : strict;
        return (result.hasError() ? strict : result).getAst();
    }

    /** CEL reads the fractions of an expression as doubles. */
    private static void checkFractions(String expression) {
        for (Matcher token = TEXT_OR_FRACTION.matcher(expression); token.find(); ) {
            String fraction = token.group(1);
            if (fraction != null && FilterNumbers.of(new BigDecimal(fraction)) instanceof BigDecimal) {
                throw new IllegalArgumentException(
                        "Invalid filter: the number " + fraction + " would be rounded. Write it in quotes");
            }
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
     * @throws IllegalArgumentException if the expression needs too much work for this record, or has no result for its values
     * @throws UncheckedIOException if the expression reads a key or value whose schema cannot be fetched
     */
    public boolean matches(RecordFields fields) {
        return matches(fields, _ -> {});
    }

    /** @param problems gets the reason if the record does not match, and could not be decoded */
    public boolean matches(RecordFields fields, Consumer<String> problems) {
        FilterVariables variables = new FilterVariables(fields, decoding, ofKey, ofValue);
        FilterBudget budget = new FilterBudget(fields);
        var sawNull = new AtomicBoolean();
        boolean matches = false;
        CelEvaluationException failure = null;
        try {
            matches = program.trace(variables::find, (expression, result) -> {
                        budget.charge(result);
                        if (result instanceof NullValue && expression.getKind() != CelExpr.ExprKind.Kind.CONSTANT) {
                            sawNull.set(true);
                        }
                    })
                    .equals(true);
        } catch (CelEvaluationException e) {
            failure = e;
            lastError = reason(e);
        }
        budget.requireNotExceeded(); // CEL's || and && absorb errors
        variables.requireRegistryResponded();
        String problem = variables.decodingProblem();
        variables.noteFields();
        if (failure != null && problem == null && !sawNull.get() && !isAbsent(failure)) {
            throw new IllegalArgumentException(
                    "The filter has no result for the record at offset " + fields.offset() + " of partition "
                            + fields.partition() + ": " + reason(failure)
                            + ". Convert the field, as in string(value.id), or test its type first, as in type(value.total) != string && value.total > 100",
                    failure);
        }
        if (problem != null && !matches) {
            lastDecodingProblem = problem;
            undecodedRecords.incrementAndGet();
            problems.accept(problem);
        }
        return matches;
    }

    /** CEL reports {@code value["a"]} of a value without fields as a missing overload. */
    private static boolean isAbsent(CelEvaluationException failure) {
        return ABSENT.contains(failure.getErrorCode())
                || (failure.getErrorCode() == CelErrorCode.OVERLOAD_NOT_FOUND
                        && reason(failure).contains("'_[_]'"));
    }

    private static String reason(CelEvaluationException failure) {
        return String.valueOf(Throwables.getRootCause(failure).getMessage());
    }

    /** Returns a field that the expression has needed and no record has had, such as {@code value.totl}. Those in {@code has()} do not count. */
    public Optional<String> unknownField() {
        return lastError().flatMap(_ -> ofValue.unseen("value").or(() -> ofKey.unseen("key")));
    }

    /** The latest reason why the expression had no result for a record. It explains a search that finds nothing. */
    public Optional<String> lastError() {
        return Optional.ofNullable(lastError);
    }

    /** A sentence about the records that did not match and could not be decoded. It matters also if other records match. */
    public Optional<String> undecodedWarning() {
        return undecodedWarning(undecodedRecords.get(), lastDecodingProblem);
    }

    static Optional<String> undecodedWarning(long count, @Nullable String problem) {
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
