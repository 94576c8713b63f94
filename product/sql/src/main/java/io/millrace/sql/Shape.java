package io.millrace.sql;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.millrace.formats.schema.DeclaredType;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.FieldRoles.Role;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.text.ComparedField;
import io.millrace.sql.text.TextContents;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

    /** The field of a STRUCT that holds, as JSON, those fields of a too wide object that the query does not name. */
    static final String OTHER_FIELDS = "millrace:other";

    /**
     * The choices that the values leave open.
     *
     * @param unknown the type of fields that have had no value, and have no role
     * @param roles give types to absent fields, and add the nested fields that the query reads
     * @param allowsText a field that the query uses as text becomes text, as it would beside a record that has text there
     * @param prefersDecimal tests the name of a field with short fractions, which is otherwise a DOUBLE
     */
    record Typing(String unknown, FieldRoles roles, boolean allowsText, Predicate<String> prefersDecimal) {
        static Typing of(String unknown, Predicate<String> prefersDecimal) {
            return new Typing(unknown, FieldRoles.NONE, false, prefersDecimal);
        }
    }

    private final @Nullable Shape parent;
    private final String name;
    private final String jsonLabel;

    /** By their names in the records. */
    private final Map<String, Shape> fields = new ConcurrentHashMap<>();

    /** In the order of their first occurrence. */
    private final Set<Shape> ordered = new LinkedHashSet<>();

    private final Predicate<String> isCompared;

    /** Null unless the query compares this field, because examining a string costs a tenth of decoding it. */
    private final @Nullable TextContents texts;

    private volatile @Nullable Shape element;
    private volatile boolean hasOtherFields;
    private volatile int traits;
    private volatile int wholeDigits;
    private volatile int scale;
    private boolean usedWhole;
    private boolean isNamed;
    private boolean hasNamedFields;
    private boolean isExpanded;
    private int nestedFields;
    private int regroupings;
    private String firstConflict = "";

    /** @param isCompared tests the name of a field */
    Shape(String name, Predicate<String> isCompared) {
        this(null, name, isCompared, name);
    }

    private Shape(@Nullable Shape parent, String name, Predicate<String> isCompared, String ownName) {
        this.isCompared = isCompared;
        this.texts = isCompared.test(ownName) ? new TextContents() : null;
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
        next.isNamed = true;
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

    boolean hasNumbersAsText() {
        return Traits.isMixed(traits) || Traits.fitsOnlyText(traits, wholeDigits, scale);
    }

    /** Fields that the query does not name go into {@link #OTHER_FIELDS}. */
    boolean hasOtherFields() {
        return hasOtherFields;
    }

    /** Counts the objects within this key or value that have got {@link #OTHER_FIELDS}. A copy that is in progress meanwhile lacks fields. */
    int regroupings() {
        return regroupings;
    }

    void examine(String text) {
        if (texts != null) {
            texts.add(text);
        }
    }

    /** Returns true if {@link #examine} needs the strings of this field, or of one within it. */
    boolean examinesTexts() {
        return (texts != null && Traits.has(traits, Traits.TEXT)) || children().anyMatch(Shape::examinesTexts);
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
        Shape added =
                Objects.requireNonNullElseGet(element, () -> new Shape(this, TableUse.ELEMENT, isCompared, ownName()));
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
        field = new Shape(this, unique, isCompared, unique);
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

    /**
     * Gives up the types within the innermost object that has most of the fields. Its names are usually data, such as ids, or belong to many kinds
     * of event.
     */
    private void shrink() {
        Shape largest = children()
                .max(Comparator.comparingInt(child -> child.nestedFields))
                .orElse(null);
        boolean keepsFields = hasOtherFields || (isExpanded && fields.size() <= FIELDS_MAX / 2);
        if (largest != null && largest.nestedFields > (keepsFields ? 0 : nestedFields / 2)) {
            largest.shrink();
        } else if (isExpanded) {
            throw QueryException.failed(
                    path() + " has over " + FIELDS_MAX / 2 + " different fields, which are too many for " + path()
                            + ".*. Select " + path() + " itself, or single fields of it.",
                    null);
        } else if (hasNamedFields) {
            keepOnlyNamedFields();
        } else {
            becomeText();
        }
    }

    private void becomeText() {
        if (parent != null) {
            parent.discount(nestedFields);
        }
        nestedFields = 0;
        traits = withTraits(Traits.WIDE);
        fields.clear();
        ordered.clear();
        element = null;
    }

    private void keepOnlyNamedFields() {
        hasOtherFields = true;
        for (Shape field : List.copyOf(fields.values())) {
            if (!field.isNamed) {
                field.becomeText();
                discount(1);
            }
        }
        fields.values().removeIf(field -> !field.isNamed);
        ordered.removeIf(field -> !field.isNamed);
        for (Shape outer = this; outer != null; outer = outer.parent) {
            outer.regroupings++;
        }
    }

    private void discount(int removed) {
        for (Shape outer = this; outer != null; outer = outer.parent) {
            outer.nestedFields -= removed;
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
        if (parent != null && parent.element != this && (isNamed || !parent.hasOtherFields)) {
            parent.ordered.add(this);
        }
        int digits = Math.max(wholeDigits, valueDigits);
        int widerScale = Math.max(scale, valueScale);
        wholeDigits = digits;
        scale = widerScale;
        traits = withTraits(valueTraits);
    }

    /** @param warnings gets each change that the roles cause, and that the user may not expect */
    String type(Typing typing, Consumer<String> warnings) {
        Shape items = element;
        int kind = traits & Traits.KINDS;
        if (isText()) {
            return "VARCHAR";
        }
        if (typing.allowsText() && isUsedAsText(kind, typing.roles())) {
            warnings.accept(path() + " has " + Traits.describe(traits)
                    + " in some records, but the query needs text there. These values are read as text.");
            return "VARCHAR";
        }
        if (kind == Traits.MAP || (kind == Traits.OBJECT && fields.isEmpty())) {
            return "MAP(VARCHAR, " + (items == null ? typing.unknown() : items.type(typing, warnings)) + ')';
        }
        if (kind == Traits.OBJECT || hasNamedFields) {
            return structType(typing, warnings);
        }
        if (kind == Traits.LIST || (kind == 0 && items != null)) {
            return (items == null ? absentType(ownName(), true, typing, Set.of()) : items.type(typing, warnings))
                    + "[]";
        }
        return kind == 0
                ? absentType(ownName(), isElement(), typing, Set.of())
                : Traits.scalarType(
                        traits, wholeDigits, scale, typing.prefersDecimal().test(ownName()));
    }

    private boolean isElement() {
        return parent != null && parent.element == this;
    }

    /** An element has the name of its list. */
    private String ownName() {
        return parent != null && isElement() ? parent.ownName() : name;
    }

    private boolean isUsedAsText(int kind, FieldRoles roles) {
        String field = ownName();
        return roles.has(field, Role.TEXT)
                && switch (kind) {
                    case Traits.NUMBER, Traits.BOOLEAN -> true;
                    case Traits.OBJECT ->
                        !needsObject() && roles.nestedFields(field).isEmpty();
                    case Traits.LIST ->
                        isElement() || !(roles.has(field, Role.LIST) || roles.has(field, Role.MAY_BE_LIST));
                    default -> false;
                };
    }

    private String structType(Typing typing, Consumer<String> warnings) {
        List<String> members = new ArrayList<>();
        Stream.concat(ordered.stream(), fields.values().stream())
                .distinct()
                .forEach(field -> members.add(SqlText.identifier(field.name) + ' ' + field.type(typing, warnings)));
        if (hasOtherFields) {
            members.add(SqlText.identifier(OTHER_FIELDS) + " JSON");
        } else {
            for (String absent : typing.roles().nestedFields(ownName())) {
                if (!hasName(absent)) {
                    members.add(SqlText.identifier(absent) + ' ' + absentType(absent, false, typing, Set.of()));
                    warnings.accept("the nested field '" + absent
                            + "' is NULL in the records that lack it. If all should have it, check its spelling.");
                }
            }
        }
        return "STRUCT(" + String.join(", ", members) + ')';
    }

    /**
     * Returns the type that the query needs for a field without values: {@code year(value.paid)} needs a time.
     *
     * @param outer the names of the absent fields around it, which end the recursion for {@code node.node}
     */
    private static String absentType(String field, boolean isElement, Typing typing, Set<String> outer) {
        FieldRoles roles = typing.roles();
        Set<String> nested = outer.contains(field) ? Set.of() : roles.nestedFields(field);
        String type = Stream.of(Role.DATE, Role.TIMESTAMP, Role.TIMESTAMPTZ, Role.VARCHAR)
                .filter(role -> roles.has(field, role))
                .map(Role::name)
                .findFirst()
                .orElse(typing.unknown());
        if (!nested.isEmpty()) {
            Set<String> around = new HashSet<>(outer);
            around.add(field);
            type = nested.stream()
                    .map(inner -> SqlText.identifier(inner) + ' ' + absentType(inner, false, typing, around))
                    .collect(Collectors.joining(", ", "STRUCT(", ")"));
        }
        boolean isList =
                roles.has(field, Role.LIST) || (roles.has(field, Role.MAY_BE_LIST) && !type.equals(typing.unknown()));
        return isList && !isElement ? type + "[]" : type;
    }

    /** Returns this field and those within it, as far as the query may compare them. */
    Stream<ComparedField> comparedFields(String topic) {
        Stream<ComparedField> nested = children().flatMap(child -> child.comparedFields(topic));
        if (texts == null) {
            return nested;
        }
        String mixture = mixture();
        boolean mixesFractions = !mixture.isEmpty() && (traits & (Traits.FRACTION | Traits.FLOATING)) != 0;
        TextContents contents = isText() || Traits.has(traits, Traits.TEXT) ? texts : new TextContents();
        return Stream.concat(
                Stream.of(new ComparedField(topic, path(), isColumn(), contents, mixture, mixesFractions)), nested);
    }

    private boolean isColumn() {
        return parent == null || isNamed || parent.isExpanded || (isElement() && parent.isColumn());
    }

    /** Describes the numbers or times that have the type of text. */
    private String mixture() {
        if (Traits.isMixed(traits)) {
            return (traits & Traits.ORDERED_KINDS) == 0 ? "" : Traits.describe(traits) + " (see " + firstConflict + ')';
        }
        return Traits.fitsOnlyText(traits, wholeDigits, scale)
                ? Traits.describe(traits) + " whose digits no other type holds"
                : "";
    }

    /**
     * Finds the fields that the query would take for something else.
     *
     * @param names all names in the query, as it writes them
     */
    void findMisreadFields(Supplier<FieldRoles> roles, Set<String> names, Consumer<String> problems) {
        if (isText()
                && Traits.has(traits, Traits.LIST)
                && !isElement()
                && roles.get().has(name, Role.MAY_BE_LIST)) {
            problems.accept(path() + " is text, because its lists have no common type with its other values. The query"
                    + " would count or search letters instead of elements. Write TRY_CAST(" + path()
                    + " AS JSON) with functions such as json_array_length, or " + path() + "::VARCHAR for the text.");
        }
        fields.forEach((original, field) -> {
            if (!original.equals(field.name) && names.contains(original) && !names.contains(field.name)) {
                problems.accept(
                        path() + " has several spellings of '" + original + "', and the query would read another."
                                + " That field is called " + SqlText.identifier(field.name) + '.');
            }
        });
        children().forEach(child -> child.findMisreadFields(roles, names, problems));
    }

    /** Describes each type that the user may not expect. */
    void warnOfTypes(Consumer<String> warnings) {
        if (Traits.has(traits, Traits.WITHOUT_FIELDS)) {
            warnings.accept(path() + " is not an object in some records (see " + firstConflict
                    + "). Its fields are NULL there.");
        }
        if (hasOtherFields) {
            warnings.accept(path() + " has too many different fields, so only those that the query names have types."
                    + " The others are JSON, which Parquet files and to_json show as the field '" + OTHER_FIELDS
                    + "'.");
        }
        if (Traits.has(traits, Traits.WIDE)) {
            warnings.accept(path() + " is JSON text, because it has too many different fields.");
        } else if (Traits.isMixed(traits)) {
            warnings.accept(path() + " is text, because it has " + Traits.describe(traits) + " (see " + firstConflict
                    + "). TRY_CAST converts it.");
        } else if (Traits.fitsOnlyText(traits, wholeDigits, scale)) {
            warnings.accept(path() + " is text, because it has " + mixture() + '.');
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

    /**
     * Finds the fields that the query reads from objects, but that none of these objects has, and no schema declares.
     *
     * @param roles name the fields that the query reads from elements of lists
     */
    void findMissingFields(List<DeclaredType> schemas, FieldRoles roles, Consumer<String> paths) {
        if (isText()) {
            return;
        }
        if ((traits & (Traits.OBJECT | Traits.WITHOUT_FIELDS)) != 0) {
            Predicate<String> isDeclared = field -> schemas.stream().anyMatch(schema -> schema.declares(field));
            fields.values().stream()
                    .filter(field -> field.traits == 0 && !isDeclared.test(field.name))
                    .forEach(field -> paths.accept(field.path()));
            if (parent != null && !hasNamedFields && !fields.isEmpty()) {
                roles.nestedFields(ownName()).stream()
                        .filter(field -> !hasName(field)
                                && roles.spellings(field).stream().noneMatch(isDeclared))
                        .forEach(field -> paths.accept(path() + '.' + field));
            }
        }
        fields.forEach((original, field) -> field.findMissingFields(
                schemas.stream().map(schema -> schema.field(original)).toList(), roles, paths));
        Shape items = element;
        if (items != null) {
            items.findMissingFields(
                    schemas.stream()
                            .map(schema -> Traits.has(traits, Traits.MAP) ? schema.field("") : schema.element())
                            .toList(),
                    roles,
                    paths);
        }
    }
}
