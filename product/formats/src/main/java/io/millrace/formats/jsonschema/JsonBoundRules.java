package io.millrace.formats.jsonschema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import io.millrace.formats.schema.SchemaJson;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares the keywords that limit a number, a size or the choice of values. The reader's limit must not be tighter than the writer's. */
final class JsonBoundRules {
    private final JsonNode read;
    private final WrittenValues written;
    private final List<String> reasons = new ArrayList<>();

    /** A lower bound. An upper bound is negated. */
    private record Bound(BigDecimal value, boolean exclusive, String text) {
        static final Comparator<Bound> TIGHTER_LAST =
                Comparator.comparing(Bound::value).thenComparing(Bound::exclusive);

        Bound forIntegers() {
            BigDecimal first = exclusive
                    ? value.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE)
                    : value.setScale(0, RoundingMode.CEILING);
            return new Bound(first, false, text);
        }
    }

    private JsonBoundRules(JsonNode read, WrittenValues written) {
        this.read = read;
        this.written = written;
    }

    static List<String> reasons(JsonNode read, WrittenValues written) {
        JsonBoundRules rules = new JsonBoundRules(read, written);
        if (read.has("enum")) {
            rules.reasons.add("the reader allows only the values of an enum, but the writer has none");
        }
        rules.compareSize(JsonKind.STRING, "Length", 0, Integer.MAX_VALUE);
        rules.compareSize(JsonKind.ARRAY, "Items", 0, written.itemsMax());
        rules.compareSize(
                JsonKind.OBJECT,
                "Properties",
                read.has("minProperties") ? written.required().size() : 0,
                written.closedProperties().map(JsonNode::size).orElse(Integer.MAX_VALUE));
        if (written.kinds().contains(JsonKind.INTEGER) || written.kinds().contains(JsonKind.FRACTION)) {
            boolean integers = !written.kinds().contains(JsonKind.FRACTION);
            rules.compareBound(List.of("minimum", "exclusiveMinimum"), integers);
            rules.compareBound(List.of("maximum", "exclusiveMaximum"), integers);
            rules.compareMultiple(integers);
        }
        if (written.kinds().contains(JsonKind.ARRAY)
                && read.path("uniqueItems").booleanValue()
                && written.itemsMax() > 1
                && !written.all("uniqueItems").contains(BooleanNode.TRUE)) {
            rules.reasons.add("the reader has \"uniqueItems\", but the writer does not");
        }
        return rules.reasons;
    }

    /** Tests if the lower and upper bounds of the schemas leave no value of a kind. */
    static boolean excludeAll(List<JsonNode> schemas, JsonKind kind) {
        List<String> minimums = switch (kind) {
            case INTEGER, FRACTION -> List.of("minimum", "exclusiveMinimum");
            case STRING -> List.of("minLength");
            case ARRAY -> List.of("minItems");
            case OBJECT -> List.of("minProperties");
            case NULL, BOOLEAN -> List.of();
        };
        Optional<Bound> lower = tightest(schemas, minimums, kind != JsonKind.FRACTION);
        List<String> maximums = minimums.stream()
                .map(keyword -> keyword.replace("min", "max").replace("Min", "Max"))
                .toList();
        Optional<Bound> upper = tightest(schemas, maximums, kind != JsonKind.FRACTION);
        if (lower.isEmpty() || upper.isEmpty()) {
            return false;
        }
        int order = lower.get().value.compareTo(upper.get().value.negate());
        return order > 0 || (order == 0 && (lower.get().exclusive || upper.get().exclusive));
    }

    /** The writer's structure keeps the size between {@code least} and {@code most}, even without a limit. */
    private void compareSize(JsonKind kind, String suffix, int least, int most) {
        if (written.kinds().contains(kind)) {
            if (read.path("min" + suffix).intValue() > least) {
                compareBound(List.of("min" + suffix), true);
            }
            if (read.path("max" + suffix).intValue() < most) {
                compareBound(List.of("max" + suffix), true);
            }
        }
    }

    private void compareBound(List<String> keywords, boolean integers) {
        Optional<Bound> needed = tightest(List.of(read), keywords, integers);
        if (needed.isEmpty()) {
            return;
        }
        Optional<Bound> given = tightest(written.parts(), keywords, integers);
        if (given.isEmpty() || Bound.TIGHTER_LAST.compare(needed.get(), given.get()) > 0) {
            reasons.add("the reader has " + needed.get().text + ", but the writer has "
                    + given.map(Bound::text).orElse("no such limit"));
        }
    }

    private static Optional<Bound> tightest(List<JsonNode> schemas, List<String> keywords, boolean integers) {
        return schemas.stream()
                .flatMap(schema ->
                        keywords.stream().filter(schema::has).map(keyword -> bound(keyword, schema.path(keyword))))
                .map(bound -> integers ? bound.forIntegers() : bound)
                .max(Bound.TIGHTER_LAST);
    }

    private static Bound bound(String keyword, JsonNode limit) {
        boolean upper = keyword.toLowerCase(Locale.ROOT).contains("max");
        return new Bound(
                upper ? limit.decimalValue().negate() : limit.decimalValue(),
                keyword.startsWith("exclusive"),
                keyword + " " + SchemaJson.excerpt(limit.asText()));
    }

    private void compareMultiple(boolean integers) {
        if (!read.has("multipleOf")) {
            return;
        }
        BigDecimal needed = read.path("multipleOf").decimalValue();
        List<BigDecimal> given =
                written.all("multipleOf").stream().map(JsonNode::decimalValue).toList();
        Stream<BigDecimal> factors =
                Stream.concat(given.stream(), integers ? Stream.of(BigDecimal.ONE) : Stream.empty());
        if (factors.noneMatch(factor -> factor.remainder(needed).signum() == 0)) {
            reasons.add("the reader has multipleOf " + SchemaJson.excerpt(needed) + ", but the writer has "
                    + (given.isEmpty() ? "no such limit" : "multipleOf " + SchemaJson.excerpt(given.getFirst())));
        }
    }
}
