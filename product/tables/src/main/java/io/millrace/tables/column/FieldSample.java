package io.millrace.tables.column;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;

/** The values and declarations of a field that has no column yet. */
final class FieldSample {
    /** An object with more names becomes a map, because its names are data. */
    private static final int NAMES_MAX = 200;

    private static final int DEPTH_MAX = 12;

    /** A double with so many digits before the point has hardly any after it, so such a field is an id or a time. */
    private static final long FRACTIONS_BELOW = 1_000_000_000_000_000L;

    /** The share of the values that their most frequent kind needs to become the type. Otherwise the column is text, which holds all. */
    private static final double SHARE_MIN = 0.99;

    enum Kind {
        BOOLEAN,
        NUMBER,
        TEXT,
        BYTES,
        OBJECT,
        LIST,
        MAP
    }

    private final int depth;
    private final Room room;
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
    private final Map<String, FieldSample> fields = new LinkedHashMap<>();
    private @Nullable FieldSample element;
    private @Nullable Type declared;
    private boolean hasSeveralTypes;
    private boolean hasFractions;
    private boolean hasLargeIntegers;
    private boolean exceedsDouble;
    private boolean exceedsLong;
    private boolean exceedsDecimal;

    /** Bounds the memory of all samples of one batch. */
    static final class Room {
        private int fields = 20 * ColumnPlanner.FIELDS_MAX;
    }

    FieldSample(Room room) {
        this(0, room);
    }

    private FieldSample(int depth, Room room) {
        this.depth = depth;
        this.room = room;
    }

    /** Empty if there is no room for the field. */
    Optional<FieldSample> field(String name) {
        FieldSample known = fields.get(name);
        boolean isFull = depth > 0 && declared == null && fields.size() > NAMES_MAX;
        if (known == null && !isFull && room.fields > 0 && name.length() <= ColumnPlanner.NAME_CHARS_MAX) {
            room.fields--;
            known = new FieldSample(depth + 1, room);
            fields.put(name, known);
        }
        return Optional.ofNullable(known);
    }

    Map<String, FieldSample> fields() {
        return fields;
    }

    FieldSample element() {
        if (element == null) {
            element = new FieldSample(depth + 1, room);
        }
        return element;
    }

    void add(@Nullable Object content) {
        Object value = ColumnValues.withoutBranch(content);
        if (value == null) {
            return;
        }
        Kind kind = switch (value) {
            case Boolean _ -> Kind.BOOLEAN;
            case Number number -> addNumber(number);
            case byte[] _ -> Kind.BYTES;
            case Map<?, ?> object
            when depth < DEPTH_MAX -> {
                if (declared instanceof Types.MapType) {
                    object.values().forEach(element()::add);
                } else {
                    object.forEach((name, inner) -> field(String.valueOf(name)).ifPresent(field -> field.add(inner)));
                }
                yield Kind.OBJECT;
            }
            case List<?> list
            when depth < DEPTH_MAX -> {
                list.forEach(element()::add);
                yield Kind.LIST;
            }
            default -> Kind.TEXT;
        };
        counts.merge(kind, 1L, Long::sum);
    }

    private Kind addNumber(Number number) {
        if (ColumnValues.isInteger(number)) {
            BigInteger whole = new BigInteger(number.toString());
            hasLargeIntegers |= whole.abs().compareTo(BigInteger.valueOf(FRACTIONS_BELOW)) >= 0;
            exceedsDouble |= !ColumnValues.isExactAsDouble(number);
            exceedsLong |= whole.bitLength() >= Long.SIZE;
            exceedsDecimal |= new BigDecimal(whole).precision() > DeclaredColumns.DIGITS_MAX;
        } else {
            hasFractions = true;
        }
        return Kind.NUMBER;
    }

    /** @param type its structs have the names of the fields, and its ids mean nothing */
    void declare(Type type) {
        hasSeveralTypes |= declared != null && !declared.equals(type);
        declared = declared == null ? type : DeclaredColumns.common(declared, type);
        switch (type) {
            case Types.StructType struct ->
                struct.fields().forEach(each -> field(each.name()).ifPresent(field -> field.declare(each.type())));
            case Types.ListType list -> element().declare(list.elementType());
            case Types.MapType map -> element().declare(map.valueType());
            default -> {}
        }
    }

    /** Replaces the type of the sampled fields that have this path within this one. */
    void choose(String path, Type type) {
        if (element != null) {
            if (path.equals(ColumnTree.ELEMENT) && element.element == null && element.fields.isEmpty()) {
                element.choose(type);
            }
            element.choose(path, type);
        }
        fields.forEach((name, field) -> {
            if (path.startsWith(name + '.')) {
                field.choose(path.substring(name.length() + 1), type);
            } else if (path.equals(name)) {
                field.choose(type);
            }
        });
    }

    private void choose(Type type) {
        declared = type;
        hasSeveralTypes = false;
    }

    /** Returns true if the field has only been null, which needs no column. */
    boolean isEmpty() {
        return declared == null && counts.isEmpty();
    }

    boolean declaresMap() {
        return declared instanceof Types.MapType;
    }

    Kind kind() {
        Kind kind = declared == null
                ? usualKind()
                : switch (declared.typeId()) {
                    case STRUCT -> Kind.OBJECT;
                    case LIST -> Kind.LIST;
                    case MAP -> Kind.MAP;
                    default -> Kind.TEXT;
                };
        boolean hasNoColumns = fields.values().stream().allMatch(FieldSample::isEmpty);
        return kind == Kind.OBJECT && (hasNoColumns || (declared == null && fields.size() > NAMES_MAX))
                ? Kind.MAP
                : kind;
    }

    private Kind usualKind() {
        long all = counts.values().stream().mapToLong(Long::longValue).sum();
        return counts.entrySet().stream()
                .filter(count -> count.getValue() >= SHARE_MIN * all)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Kind.TEXT);
    }

    /** The type of a field that is no object, list or map. Whole numbers are doubles, because Iceberg cannot widen a long when 12.5 follows. */
    Type scalarType() {
        if (declared != null) {
            boolean wouldRound = hasSeveralTypes && exceedsDouble && declared instanceof Types.DoubleType;
            return wouldRound ? Types.StringType.get() : declared;
        }
        return switch (kind()) {
            case BOOLEAN -> Types.BooleanType.get();
            case BYTES -> Types.BinaryType.get();
            case NUMBER -> {
                if (hasLargeIntegers && !hasFractions && !exceedsDecimal) {
                    yield exceedsLong ? Types.DecimalType.of(DeclaredColumns.DIGITS_MAX, 0) : Types.LongType.get();
                }
                yield exceedsDouble ? Types.StringType.get() : Types.DoubleType.get();
            }
            default -> Types.StringType.get();
        };
    }
}
