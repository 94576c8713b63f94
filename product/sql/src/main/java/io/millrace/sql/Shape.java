package io.millrace.sql;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The inferred type of a key, a value or one of their fields. It only widens. Any thread may compare values with it; changing it and reading its
 * type need the lock of its {@link PartReader}.
 */
final class Shape {
    /** For one key or value, with all nested fields. Each takes memory in every row. */
    static final int FIELDS_MAX = 2_000;

    private final @Nullable Shape parent;
    private final String name;
    private final String jsonLabel;

    /** By their names in the records. */
    private final Map<String, Shape> fields = new ConcurrentHashMap<>();

    /** In the order of their first occurrence. */
    private final Set<Shape> ordered = new LinkedHashSet<>();

    private volatile @Nullable Shape element;
    private volatile int traits;
    private volatile int wholeDigits;
    private volatile int scale;
    private boolean usedWhole;
    private boolean hasNamedFields;
    private boolean isExpanded;
    private int nestedFields;
    private String firstConflict = "";

    Shape(@Nullable Shape parent, String name) {
        this.parent = parent;
        this.name = name;
        this.jsonLabel = '"' + new String(JsonStringEncoder.getInstance().quoteAsString(name)) + "\":";
    }

    /** Adds a field that the query names. It is NULL in records without it. */
    void use(List<String> path) {
        if (path.isEmpty()) {
            usedWhole = true;
            return;
        }
        String step = path.getFirst();
        if (step.equals(TableUse.ALL_FIELDS)) {
            isExpanded = true;
            return;
        }
        boolean isElement = step.equals(TableUse.ELEMENT);
        Shape next = isElement ? addElement() : addField(step);
        if (!next.name.equals(step)) {
            throw QueryException.invalid("The query has two spellings of " + path() + '.' + step
                    + ", which SQL cannot tell apart. If they are different fields, read one from the JSON text, as in valueText->>"
                    + SqlText.literal(step) + '.');
        }
        hasNamedFields |= !isElement;
        next.use(path.subList(1, path.size()));
    }

    boolean isUsedWhole() {
        return usedWhole;
    }

    boolean needsObject() {
        return hasNamedFields || isExpanded;
    }

    /** The values are passed on as text, so their fields need no types. */
    boolean isText() {
        return Traits.isMixed(traits) || Traits.has(traits, Traits.WIDE);
    }

    String jsonLabel() {
        return jsonLabel;
    }

    String path() {
        return parent == null ? name : parent.path() + (name.equals(TableUse.ELEMENT) ? "" : ".") + name;
    }

    @Nullable
    Shape field(String original) {
        return fields.get(original);
    }

    @Nullable
    Shape element() {
        return element;
    }

    Shape addElement() {
        Shape added = Objects.requireNonNullElseGet(element, () -> new Shape(this, TableUse.ELEMENT));
        element = added;
        return added;
    }

    /** A name that differs from another only in case gets a number, because a STRUCT cannot have both. */
    Shape addField(String original) {
        Shape field = fields.get(original);
        if (field != null) {
            return field;
        }
        String base = original.replace('\0', '_');
        String unique = base;
        for (int i = 1; unique.isEmpty() || hasName(unique); i++) {
            unique = base + '_' + i;
        }
        field = new Shape(this, unique);
        fields.put(original, field);
        count(1);
        return field;
    }

    boolean hasName(String wanted) {
        return fields.values().stream().anyMatch(field -> field.name.equalsIgnoreCase(wanted));
    }

    private void count(int added) {
        nestedFields += added;
        if (parent != null && !Traits.has(traits, Traits.WIDE)) {
            parent.count(added);
        } else if (parent == null && nestedFields > FIELDS_MAX) {
            shrink();
        }
    }

    /** Turns the innermost object with most of the fields into text. Its names are usually data, such as ids. */
    private void shrink() {
        Optional<Shape> inner = children()
                .filter(child -> child.nestedFields > nestedFields / 2)
                .findFirst();
        if (inner.isPresent()) {
            inner.get().shrink();
        } else if (needsObject()) {
            throw QueryException.failed(
                    path() + " has more than " + FIELDS_MAX
                            + " different fields. Select single fields of it, or valueText.",
                    null);
        } else {
            count(-nestedFields);
            traits = withTraits(Traits.WIDE);
            fields.clear();
            ordered.clear();
            element = null;
        }
    }

    private Stream<Shape> children() {
        return Stream.concat(fields.values().stream(), Stream.ofNullable(element));
    }

    private int withTraits(int more) {
        return traits | more;
    }

    boolean holds(int valueTraits, int valueDigits, int valueScale) {
        return Traits.has(traits, valueTraits) && valueDigits <= wholeDigits && valueScale <= scale;
    }

    void widen(int valueTraits, int valueDigits, int valueScale, String place) {
        if (!Traits.isMixed(traits) && !Traits.has(traits, Traits.WITHOUT_FIELDS)) {
            firstConflict = place;
        }
        if (parent != null && parent.element != this) {
            parent.ordered.add(this);
        }
        int digits = Math.max(wholeDigits, valueDigits);
        int widerScale = Math.max(scale, valueScale);
        wholeDigits = digits;
        scale = widerScale;
        traits = withTraits(valueTraits);
    }

    /** @param unknown the type of fields that have had no value */
    String type(String unknown) {
        Shape items = element;
        int kind = traits & Traits.KINDS;
        if (isText()) {
            return "VARCHAR";
        }
        if (kind == Traits.MAP || (kind == Traits.OBJECT && fields.isEmpty())) {
            return "MAP(VARCHAR, " + (items == null ? unknown : items.type(unknown)) + ')';
        }
        if (kind == Traits.OBJECT || hasNamedFields) {
            return Stream.concat(ordered.stream(), fields.values().stream())
                    .distinct()
                    .map(field -> SqlText.identifier(field.name) + ' ' + field.type(unknown))
                    .collect(Collectors.joining(", ", "STRUCT(", ")"));
        }
        if (kind == Traits.LIST || (kind == 0 && items != null)) {
            return (items == null ? unknown : items.type(unknown)) + "[]";
        }
        return kind == 0 ? unknown : Traits.scalarType(traits, wholeDigits, scale);
    }

    /** Describes each type that the user may not expect. */
    void warnOfTypes(Consumer<String> warnings) {
        if (Traits.has(traits, Traits.WITHOUT_FIELDS)) {
            warnings.accept(path() + " is not an object in some records (see " + firstConflict
                    + "). Its fields are NULL there.");
        }
        if (Traits.has(traits, Traits.WIDE)) {
            warnings.accept(path() + " is JSON text, because it has too many different fields.");
        } else if (Traits.isMixed(traits)) {
            warnings.accept(path() + " is compared and sorted as text, because it has " + Traits.describe(traits)
                    + " (see " + firstConflict + "). TRY_CAST converts it.");
        } else if (Traits.has(traits, Traits.EXACT) && type("").equals("DOUBLE")) {
            warnings.accept(path() + " is rounded to DOUBLE, because no DECIMAL holds all its numbers.");
        } else if (Traits.has(traits, Traits.NANOSECONDS | Traits.DISTANT)) {
            warnings.accept(path() + " is truncated to microseconds, because it has years before 1678 or after 2261.");
        } else if (traits != 0) {
            fields.forEach((original, field) -> {
                if (!original.equals(field.name)) {
                    warnings.accept(field.path() + " is the field '" + original
                            + "', whose name SQL cannot tell from another.");
                }
            });
            children().forEach(child -> child.warnOfTypes(warnings));
        }
    }

    void warnOfMissingFields(Consumer<String> warnings) {
        if (traits == 0 || isText()) {
            return;
        }
        for (Shape field : fields.values()) {
            if (field.traits == 0 && !Traits.has(traits, Traits.MAP)) {
                warnings.accept(
                        field.path()
                                + " is NULL, because no record that was read has this field. Names of fields are case-sensitive.");
            }
        }
        children().forEach(child -> child.warnOfMissingFields(warnings));
    }
}
