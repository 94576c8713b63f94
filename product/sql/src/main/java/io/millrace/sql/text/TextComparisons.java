package io.millrace.sql.text;

import io.millrace.sql.syntax.Comparison;
import io.millrace.sql.syntax.Comparisons;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether the texts that a query has compared give the same result as the numbers or times that they stand for. */
public final class TextComparisons {
    private record Example(ComparedField field, String text) {}

    private final Comparisons comparisons;
    private final List<ComparedField> fields;

    public TextComparisons(Comparisons comparisons, List<ComparedField> fields) {
        this.comparisons = comparisons;
        this.fields = fields;
    }

    /** Returns false if no comparison of this field can be wrong. That needs no analysis of the query. */
    public static boolean mayMislead(ComparedField field) {
        TextContents contents = field.contents();
        return !field.mixture().isEmpty()
                || !contents.numbers().isEmpty()
                || !contents.times().isEmpty()
                || contents.unsortableTime().isPresent();
    }

    /** Describes each comparison whose result can be wrong, with the cast that corrects it. */
    public List<String> problems() {
        return comparisons.all().stream()
                .filter(comparison -> !comparison.meansText())
                .flatMap(this::problems)
                .distinct()
                .toList();
    }

    private Stream<String> problems(Comparison comparison) {
        List<ComparedField> named = comparison.operands().stream()
                .flatMap(Set::stream)
                .flatMap(this::find)
                .distinct()
                .toList();
        Stream<ComparedField> starred = fields.stream()
                .filter(_ -> comparison.operands().stream().anyMatch(paths -> paths.contains(Comparison.EVERY_FIELD)))
                .filter(field -> isColumn(field) && !comparisons.isCastOrExcluded(field.steps()));
        return Stream.concat(Stream.of(named), starred.map(List::of))
                .flatMap(compared -> problem(comparison, compared).stream());
    }

    private Stream<ComparedField> find(String end) {
        return fields.stream()
                .filter(field -> Comparisons.endsWith(field.steps(), end) && (end.contains(".") || isColumn(field)));
    }

    private boolean isColumn(ComparedField field) {
        return field.isColumn() || comparisons.expandsNestedFields();
    }

    private Optional<String> problem(Comparison comparison, List<ComparedField> compared) {
        for (ComparedField field : compared) {
            if (!field.mixture().isEmpty() && (comparison.isOrdered() || field.mixesFractions())) {
                String type = field.mixture().contains("numbers") ? "DOUBLE" : "TIMESTAMPTZ";
                return Optional.of(message(
                        field, "it has " + field.mixture(), "TRY_CAST(" + field.quotedPath() + " AS " + type + ')'));
            }
            Optional<String> time = field.contents().unsortableTime().filter(_ -> comparison.isOrdered());
            if (time.isPresent()) {
                return Optional.of(message(
                        field,
                        "it has times such as '" + time.get() + "'",
                        "strptime(" + field.quotedPath() + ", '%d/%m/%Y') with their layout"));
            }
        }
        return numberProblem(comparison, compared).or(() -> timeProblem(comparison, compared));
    }

    private Optional<String> numberProblem(Comparison comparison, List<ComparedField> compared) {
        List<String> constants =
                comparison.constants().stream().filter(TextContents::isNumber).toList();
        boolean meansNumbers = !constants.isEmpty()
                || compared.stream().anyMatch(field -> field.contents().hasManyNumbers());
        if (!comparison.isOrdered() || !meansNumbers) {
            return Optional.empty();
        }
        boolean hasUnknownOperand = comparison.operands().size() > 1
                && comparison.operands().stream()
                        .anyMatch(paths ->
                                paths.stream().flatMap(this::find).findAny().isEmpty());
        return conflict(
                        comparison,
                        examples(compared, TextContents::numbers),
                        constants,
                        (one, other) -> !hasUnknownOperand && sortAsNumbers(one, other))
                .map(pair -> message(
                        pair.field(),
                        "it has numbers, as in " + pair.text(),
                        pair.field().quotedPath() + "::DOUBLE (TRY_CAST if some are not numbers)"));
    }

    private static boolean sortAsNumbers(String one, String other) {
        String layout = TextContents.numberLayout(one);
        return layout.equals(TextContents.numberLayout(other)) && !layout.matches(".*[-eE].*");
    }

    private static Optional<String> timeProblem(Comparison comparison, List<ComparedField> compared) {
        List<String> constants = comparison.constants().stream()
                .filter(text -> text.matches("\\d{4}(-.*)?"))
                .toList();
        return conflict(comparison, examples(compared, TextContents::times), constants, (one, other) -> {
                    TimeLayout layout = TimeLayout.of(one).orElseThrow();
                    Optional<TimeLayout> second = TimeLayout.of(other);
                    // As text, a day lies before all its times. That is wrong only for its very start.
                    boolean isBound = comparison.isBound()
                            || (comparison.isOrdered()
                                    && compared.stream()
                                            .allMatch(field -> field.contents().lacksMidnightOf(other)));
                    return (isBound && constants.contains(other) && layout.startsWith(other))
                            || second.filter(comparison.isOrdered() ? layout::sortsWith : layout::matches)
                                    .isPresent();
                })
                .map(pair -> message(
                        pair.field(),
                        "it has times, as in " + pair.text(),
                        pair.field().quotedPath() + "::TIMESTAMPTZ"));
    }

    private static List<Example> examples(List<ComparedField> compared, Function<TextContents, List<String>> texts) {
        return compared.stream()
                .flatMap(field -> texts.apply(field.contents()).stream().map(text -> new Example(field, text)))
                .toList();
    }

    /** Returns a field with the two texts that do not fit. The values of a field that is compared only with constants do not meet each other. */
    private static Optional<Example> conflict(
            Comparison comparison, List<Example> examples, List<String> constants, BiPredicate<String, String> fit) {
        boolean valuesMeet =
                comparison.operands().size() > 1 || comparison.constants().isEmpty();
        List<String> others = Stream.concat(
                        constants.stream(),
                        examples.stream().filter(_ -> valuesMeet).map(Example::text))
                .toList();
        return examples.stream()
                .flatMap(one -> others.stream()
                        .filter(other -> !fit.test(one.text(), other))
                        .map(other -> new Example(
                                one.field(),
                                Stream.of(one.text(), other)
                                        .distinct()
                                        .collect(Collectors.joining("' and '", "'", "'")))))
                .findFirst();
    }

    private static String message(ComparedField field, String cause, String cast) {
        return "In topic '" + field.topic() + "', " + field.quotedPath()
                + " is text and would be compared letter by letter, but " + cause + ". Write " + cast + ", or "
                + field.quotedPath() + "::VARCHAR to compare text.";
    }

    /** Returns true if the texts of all these fields are known, and none has a fraction. */
    public boolean haveOnlyIntegers(Set<String> paths) {
        return !paths.isEmpty()
                && paths.stream().allMatch(end -> find(end).findAny().isPresent())
                && paths.stream().flatMap(this::find).noneMatch(TextComparisons::hasFraction);
    }

    public static boolean hasFraction(ComparedField field) {
        return field.mixesFractions() || field.contents().fraction().isPresent();
    }
}
