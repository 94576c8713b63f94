package io.millrace.formats;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelMutableAst;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableCall;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.runtime.CelFunctionBinding;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets a filter compare a field with a timestamp, as in {@code value.created > now - duration("1h")}. Decoded dates and times are ISO text,
 * which CEL would never find equal to a timestamp. Those without a zone count as UTC.
 */
final class FilterTimes {
    /** No expression can contain this name. */
    private static final String FUNCTION = "@time";

    static final CelFunctionDecl DECLARATION = CelFunctionDecl.newFunctionDeclaration(
            FUNCTION, CelOverloadDecl.newGlobalOverload(FUNCTION, SimpleType.DYN, SimpleType.DYN));
    static final CelFunctionBinding BINDING = CelFunctionBinding.from(FUNCTION, Object.class, FilterTimes::time);

    private static final Set<String> OPERATORS = Set.of("_==_", "_!=_", "_<_", "_<=_", "_>_", "_>=_", "_-_");
    private static final Pattern WITH_ZONE = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{5,18}(Z|[+-][\\d:]{2,5})");
    private static final int DATE_LENGTH = "2026-01-31".length();

    private FilterTimes() {}

    /** Converts each field that meets a timestamp, or is passed to {@code timestamp()}. The result needs another type check. */
    static CelAbstractSyntaxTree convertFields(CelAbstractSyntaxTree checked) {
        CelMutableAst tree = CelMutableAst.fromCelAst(checked);
        List<CelMutableExpr> nodes = FilterOperators.nodes(tree);
        long lastId = nodes.stream().mapToLong(CelMutableExpr::id).max().orElse(0);
        for (CelMutableExpr node : nodes) {
            if (node.getKind() == CelExpr.ExprKind.Kind.CALL && needsTimes(node.call(), checked)) {
                List<CelMutableExpr> arguments = List.copyOf(node.call().args());
                for (int i = 0; i < arguments.size(); i++) {
                    if (hasType(arguments.get(i), SimpleType.DYN, checked)) {
                        CelMutableCall converted = CelMutableCall.create(FUNCTION, arguments.get(i));
                        node.call().setArg(i, CelMutableExpr.ofCall(++lastId, converted));
                    }
                }
            }
        }
        return tree.toParsedAst();
    }

    private static boolean needsTimes(CelMutableCall call, CelAbstractSyntaxTree checked) {
        return call.function().equals("timestamp")
                || (OPERATORS.contains(call.function())
                        && call.args().stream().anyMatch(each -> hasType(each, SimpleType.TIMESTAMP, checked)));
    }

    private static boolean hasType(CelMutableExpr node, CelType type, CelAbstractSyntaxTree checked) {
        return checked.getType(node.id()).filter(type::equals).isPresent();
    }

    static boolean isTime(String text) {
        return time(text) instanceof Instant;
    }

    /** Returns null unless the text is a time with a zone. */
    static @Nullable Instant withZone(String text) {
        return WITH_ZONE.matcher(text).matches() && time(text) instanceof Instant time ? time : null;
    }

    /** Anything but the text of a date or time stays as it is. */
    private static Object time(Object field) {
        if (!(field instanceof String text)) {
            return field;
        }
        try {
            return parse(text);
        } catch (DateTimeParseException noTime) {
            return field;
        }
    }

    private static Instant parse(String text) {
        if (text.length() <= DATE_LENGTH) {
            return LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant();
        }
        boolean hasZone = text.endsWith("Z") || Math.max(text.lastIndexOf('+'), text.lastIndexOf('-')) > DATE_LENGTH;
        return hasZone
                ? OffsetDateTime.parse(text).toInstant()
                : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
    }
}
