package io.millrace.formats;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelMutableAst;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.ast.CelMutableExpr.CelMutableCall;
import java.util.List;
import java.util.Set;

/** Hides the types of those literals that CEL's check would refuse, although a filter can compare them: {@code value.n * 2 == 19.0} and {@code time > "2026-01-31"}. */
final class FilterLiterals {
    private static final Set<String> TIMES = Set.of("time", "now");

    private FilterLiterals() {}

    static CelAbstractSyntaxTree loosen(CelAbstractSyntaxTree parsed) {
        CelMutableAst tree = CelMutableAst.fromCelAst(parsed);
        List<CelMutableExpr> nodes = FilterOperators.nodes(tree);
        long lastId = nodes.stream().mapToLong(CelMutableExpr::id).max().orElse(0);
        for (CelMutableExpr node : nodes) {
            if (node.getKind() != CelExpr.ExprKind.Kind.CALL
                    || !FilterOperators.isBinary(node.call().function())) {
                continue;
            }
            List<CelMutableExpr> operands = List.copyOf(node.call().args());
            for (int i = 0; i < operands.size(); i++) {
                CelMutableExpr operand = operands.get(i);
                if (is(operand, CelConstant.Kind.DOUBLE_VALUE)
                        || (isTimeText(operand) && operands.stream().anyMatch(FilterLiterals::isTime))) {
                    node.call().setArg(i, CelMutableExpr.ofCall(++lastId, CelMutableCall.create("dyn", operand)));
                }
            }
        }
        return tree.toParsedAst();
    }

    private static boolean is(CelMutableExpr node, CelConstant.Kind kind) {
        return node.getKind() == CelExpr.ExprKind.Kind.CONSTANT
                && node.constant().getKind() == kind;
    }

    private static boolean isTimeText(CelMutableExpr node) {
        return is(node, CelConstant.Kind.STRING_VALUE)
                && FilterTimes.isTime(node.constant().stringValue());
    }

    private static boolean isTime(CelMutableExpr node) {
        return node.getKind() == CelExpr.ExprKind.Kind.IDENT
                ? TIMES.contains(node.ident().name())
                : node.getKind() == CelExpr.ExprKind.Kind.CALL
                        && node.call().function().equals("timestamp");
    }
}
