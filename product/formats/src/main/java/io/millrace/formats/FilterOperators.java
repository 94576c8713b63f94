package io.millrace.formats;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelMutableAst;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableCall;
import dev.cel.common.navigation.CelNavigableMutableAst;
import dev.cel.common.navigation.CelNavigableMutableExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelByteString;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelFunctionBinding;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the comparisons and the arithmetic of CEL where a field or a number takes part. In CEL, {@code "250" > 100} and {@code 9.5 * 2}
 * have no result, and fractions are doubles. Here, text that meets a number counts as the number that it spells, and fractions are exact.
 */
final class FilterOperators {
    /** No expression can contain these names. */
    private static final String BINARY = "@binary";

    private static final String ROUNDED = "@rounded";
    private static final String WHOLE = "@whole";

    static final List<CelFunctionDecl> DECLARATIONS = List.of(
            CelFunctionDecl.newFunctionDeclaration(
                    BINARY,
                    CelOverloadDecl.newGlobalOverload(
                            BINARY, SimpleType.DYN, SimpleType.STRING, SimpleType.DYN, SimpleType.DYN)),
            CelFunctionDecl.newFunctionDeclaration(
                    ROUNDED, CelOverloadDecl.newGlobalOverload(ROUNDED, SimpleType.DYN, SimpleType.DYN)),
            CelFunctionDecl.newFunctionDeclaration(
                    WHOLE, CelOverloadDecl.newGlobalOverload(WHOLE, SimpleType.DYN, SimpleType.DYN)));
    static final List<CelFunctionBinding> BINDINGS = List.of(
            CelFunctionBinding.from(
                    BINARY,
                    List.<Class<?>>of(String.class, Object.class, Object.class),
                    arguments -> apply((String) arguments[0], arguments[1], arguments[2])),
            CelFunctionBinding.from(
                    ROUNDED, Object.class, value -> value instanceof BigDecimal exact ? exact.doubleValue() : value),
            CelFunctionBinding.from(WHOLE, Object.class, FilterOperators::whole));

    private static final Set<String> COMPARISONS = Set.of("_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_", "@in");
    private static final Set<String> ARITHMETIC = Set.of("_+_", "_-_", "_*_", "_/_");
    private static final Set<String> CONVERSIONS = Set.of("double", "int", "uint", "type");
    private static final Set<String> TAKING_INTEGERS = Set.of("timestamp", "_[_]");
    private static final Set<CelType> NUMERIC = Set.of(SimpleType.DYN, SimpleType.INT, SimpleType.DOUBLE);
    private static final int SHOWN_CHARACTERS_MAX = 40;

    private FilterOperators() {}

    static boolean isBinary(String function) {
        return COMPARISONS.contains(function) || ARITHMETIC.contains(function);
    }

    /** Returns all nodes as they are now, so that the caller can add others while it visits them. */
    static List<CelMutableExpr> nodes(CelMutableAst tree) {
        return CelNavigableMutableAst.fromAst(tree)
                .getRoot()
                .allNodes()
                .map(CelNavigableMutableExpr::expr)
                .toList();
    }

    /** The result needs another type check. */
    static CelAbstractSyntaxTree replace(CelAbstractSyntaxTree checked) {
        CelMutableAst tree = CelMutableAst.fromCelAst(checked);
        List<CelMutableExpr> nodes = nodes(tree);
        long lastId = nodes.stream().mapToLong(CelMutableExpr::id).max().orElse(0);
        for (CelMutableExpr node : nodes) {
            if (node.getKind() != CelExpr.ExprKind.Kind.CALL) {
                continue;
            }
            String function = node.call().function();
            List<CelMutableExpr> arguments = List.copyOf(node.call().args());
            long numeric = arguments.stream()
                    .filter(each ->
                            checked.getType(each.id()).filter(NUMERIC::contains).isPresent())
                    .count();
            if ((COMPARISONS.contains(function) && numeric > 0) || (ARITHMETIC.contains(function) && numeric == 2)) {
                var operator =
                        CelMutableExpr.ofConstant(++lastId, CelConstant.ofValue(function.replaceAll("[_@]", "")));
                node.setCall(CelMutableCall.create(BINARY, operator, arguments.getFirst(), arguments.getLast()));
            } else if (CONVERSIONS.contains(function) && numeric > 0) {
                node.call()
                        .setArg(
                                0,
                                CelMutableExpr.ofCall(++lastId, CelMutableCall.create(ROUNDED, arguments.getFirst())));
            }
            for (int i = 0; i < arguments.size() && TAKING_INTEGERS.contains(function); i++) {
                if (checked.getType(arguments.get(i).id())
                        .filter(SimpleType.INT::equals)
                        .isPresent()) {
                    node.call()
                            .setArg(i, CelMutableExpr.ofCall(++lastId, CelMutableCall.create(WHOLE, arguments.get(i))));
                }
            }
        }
        return tree.toParsedAst();
    }

    /** Drops the fraction of a quotient that CEL has taken for an integer, as in {@code timestamp(value.ms / 1000)}. */
    private static Object whole(Object value) {
        return (value instanceof Double || value instanceof BigDecimal)
                        && Math.abs(((Number) value).doubleValue()) < Long.MAX_VALUE
                ? (Object) ((Number) value).longValue()
                : value;
    }

    private static Object apply(String operator, Object left, Object right) {
        return switch (operator) {
            case "==" -> areEqual(left, right);
            case "!=" -> !areEqual(left, right);
            case "in" -> isIn(left, right);
            case "<", "<=", ">", ">=" -> isOrdered(operator, left, right);
            default -> calculate(operator, left, right);
        };
    }

    private static boolean areEqual(Object left, Object right) {
        if (left instanceof Number || right instanceof Number) {
            Number first = FilterNumbers.serialized(left);
            Number second = FilterNumbers.serialized(right);
            return first != null
                    && second != null
                    && !FilterNumbers.isNaN(first)
                    && FilterNumbers.compare(first, second) == 0;
        }
        if (left instanceof List<?> first && right instanceof List<?> second) {
            return first.size() == second.size()
                    && IntStream.range(0, first.size()).allMatch(i -> areEqual(first.get(i), second.get(i)));
        }
        if (left instanceof Map<?, ?> first && right instanceof Map<?, ?> second) {
            return first.keySet().equals(second.keySet())
                    && first.entrySet().stream()
                            .allMatch(field ->
                                    areEqual(field.getValue(), Objects.requireNonNull(second.get(field.getKey()))));
        }
        return left.equals(right);
    }

    private static boolean isIn(Object element, Object container) {
        return switch (container) {
            case Collection<?> list -> list.stream().anyMatch(each -> areEqual(element, each));
            case Map<?, ?> map -> map.keySet().stream().anyMatch(each -> areEqual(element, each));
            default -> throw noResult("in", element, container);
        };
    }

    private static boolean isOrdered(String operator, Object left, Object right) {
        if ((left instanceof Number first && FilterNumbers.isNaN(first))
                || (right instanceof Number second && FilterNumbers.isNaN(second))) {
            return false;
        }
        int order = switch (left) {
            case String text when right instanceof String other -> compareTexts(text, other);
            case Boolean flag when right instanceof Boolean other -> flag.compareTo(other);
            case Instant time when right instanceof Instant other -> time.compareTo(other);
            case Duration length when right instanceof Duration other -> length.compareTo(other);
            case CelByteString bytes
            when right instanceof CelByteString other ->
                Arrays.compareUnsigned(bytes.toByteArray(), other.toByteArray());
            default -> {
                Number first = FilterNumbers.from(left);
                Number second = FilterNumbers.from(right);
                if (first == null || second == null) {
                    throw noResult(operator, left, right);
                }
                yield FilterNumbers.compare(first, second);
            }
        };
        return switch (operator) {
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            default -> order >= 0;
        };
    }

    /** Letter by letter, 9.50 would be above 120.00, and 10:00:00.5Z before 10:00:00Z. */
    private static int compareTexts(String left, String right) {
        Number first = FilterNumbers.from(left);
        Number second = first == null ? null : FilterNumbers.from(right);
        if (first != null && second != null) {
            return FilterNumbers.compare(first, second);
        }
        Instant firstTime = FilterTimes.withZone(left);
        Instant secondTime = firstTime == null ? null : FilterTimes.withZone(right);
        if (firstTime != null && secondTime != null) {
            return firstTime.compareTo(secondTime);
        }
        return left.compareTo(right);
    }

    private static Object calculate(String operator, Object left, Object right) {
        if (operator.equals("+") && left instanceof String text && right instanceof String other) {
            return text + other;
        }
        if (operator.equals("+") && left instanceof List<?> list && right instanceof List<?> other) {
            return Stream.concat(list.stream(), other.stream()).toList();
        }
        Number first = FilterNumbers.from(left);
        Number second = FilterNumbers.from(right);
        if (first == null || second == null) {
            throw noResult(operator, left, right);
        }
        return FilterNumbers.calculate(operator, first, second);
    }

    private static IllegalArgumentException noResult(String operator, Object left, Object right) {
        return new IllegalArgumentException("cannot evaluate " + shown(left) + ' ' + operator + ' ' + shown(right));
    }

    private static String shown(Object value) {
        return switch (value) {
            case String text ->
                '"'
                        + text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS_MAX))
                                .replaceAll("\\p{C}", "?")
                        + '"';
            case List<?> _ -> "a list";
            case Map<?, ?> _ -> "an object";
            case CelByteString _ -> "bytes";
            case NullValue _ -> "null";
            default -> value.toString();
        };
    }
}
