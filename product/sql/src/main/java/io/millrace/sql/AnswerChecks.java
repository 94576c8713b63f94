package io.millrace.sql;

import com.google.common.base.Suppliers;
import io.millrace.sql.ImplicitConversions.ConvertedText;
import io.millrace.sql.syntax.Comparisons;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.Signatures;
import io.millrace.sql.text.ComparedField;
import io.millrace.sql.text.TextComparisons;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Refuses the result of a query if the types or the texts of its records can have made it wrong. Each refusal names a cast that says what is meant. */
final class AnswerChecks {
    private static final int PROBLEMS_MAX = 20;

    private final Query query;
    private final List<TopicTable> tables;
    private final Supplier<FieldRoles> roles;
    private final Set<String> names;
    private final ImplicitConversions conversions;
    private final Supplier<Comparisons> comparisons;

    AnswerChecks(
            Engine engine,
            Query query,
            List<TopicTable> tables,
            Supplier<Signatures> signatures,
            Supplier<FieldRoles> roles) {
        this.roles = roles;
        this.names = Query.columnNames(query.tree());
        this.query = query;
        this.tables = tables;
        this.conversions = new ImplicitConversions(engine, query);
        this.comparisons = Suppliers.memoize(() -> new Comparisons(query.tree(), signatures.get()));
    }

    /** Runs the work with the current views, unless they make DuckDB round a value. Other types may avoid such a failure. */
    void runWithoutRounding(Runnable work) {
        Optional<List<ConvertedText>> converted = conversions.check(tables);
        work.run();
        converted.ifPresentOrElse(texts -> texts.forEach(this::requireIntegers), this::requireNoFractionsInText);
    }

    private void requireIntegers(ConvertedText text) {
        Set<String> paths = comparisons.get().fields(text.expression());
        if (!new TextComparisons(comparisons.get(), comparedFields()).haveOnlyIntegers(paths)) {
            String names = String.join(", ", paths);
            throw wrongForValues("The query compares text" + (names.isEmpty() ? "" : " (" + names + ')')
                    + " with a number, so fractions in the text would be rounded to fit " + text.type()
                    + ". Cast the text with ::DOUBLE, or with ::BIGINT if it has only integers.");
        }
    }

    private void requireNoFractionsInText() {
        boolean mayRound = comparedFields().stream().anyMatch(TextComparisons::hasFraction)
                || (conversions.hasQuotedFraction()
                        && comparisons.get().all().stream()
                                .anyMatch(comparison ->
                                        comparison.constants().stream().anyMatch(text -> text.contains("."))));
        if (mayRound) {
            throw wrongForValues(
                    "Cannot check whether this query compares text with integers, which would round fractions in the text."
                            + " Write numbers without quotes, and cast compared text with ::DOUBLE or ::VARCHAR.");
        }
    }

    /** Checks a result that has been computed with the final types. */
    void requireRightComparisons() {
        AmbiguousSortKeys.problems(query, tables).findFirst().ifPresent(problem -> {
            throw QueryException.invalid(problem);
        });
        tables.forEach(table -> table.findMisreadFields(roles, names, problem -> {
            throw wrongForValues(problem);
        }));
        List<ComparedField> fields = comparedFields();
        if (!query.tree().at("/from_table/show_type").asText().equals("DESCRIBE")
                && fields.stream().anyMatch(TextComparisons::mayMislead)) {
            List<String> problems = new TextComparisons(comparisons.get(), fields).problems();
            if (!problems.isEmpty()) {
                throw wrongForValues(String.join(" ", problems.subList(0, Math.min(problems.size(), PROBLEMS_MAX))));
            }
        }
    }

    private List<ComparedField> comparedFields() {
        return tables.stream().flatMap(TopicTable::comparedFields).toList();
    }

    private static QueryException wrongForValues(String message) {
        return new QueryException(QueryException.Kind.BAD_VALUE, message, null);
    }
}
