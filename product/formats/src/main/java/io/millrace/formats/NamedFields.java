package io.millrace.formats;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.values.NullValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a key or value that a filter names, as a tree. Other fields cannot change its result. An object that the filter uses in any
 * other way, as in {@code size(value.user)}, is needed as a whole. The tree does not change after {@link #of} has returned,
 * but notes which fields records have had. Safe for any thread.
 */
final class NamedFields {
    static final NamedFields ALL = new NamedFields(true);

    private final Map<String, NamedFields> byName = new HashMap<>();
    private boolean whole;
    private boolean optional;
    private volatile boolean seen;
    private volatile boolean seenWithContent;

    private NamedFields(boolean whole) {
        this.whole = whole;
    }

    /** A loop variable with the same name adds fields that are not needed, which does no harm. */
    static NamedFields of(String variable, CelAbstractSyntaxTree filter) {
        var fields = new NamedFields(false);
        CelNavigableAst.fromAst(filter)
                .getRoot()
                .allNodes()
                .filter(node -> isVariable(node.expr().identOrDefault().name(), variable))
                .forEach(fields::addUse);
        return fields;
    }

    /** With a leading dot, CEL skips loop variables. */
    private static boolean isVariable(String identifier, String variable) {
        return identifier.equals(variable) || identifier.equals('.' + variable);
    }

    private void addUse(CelNavigableExpr node) {
        Optional<CelNavigableExpr> parent = node.parent();
        Optional<String> name = parent.flatMap(each -> selectedName(each.expr()));
        optional |= node.expr().selectOrDefault().testOnly();
        if (name.isPresent()) {
            byName.computeIfAbsent(name.get(), _ -> new NamedFields(false)).addUse(parent.orElseThrow());
        } else {
            whole = true;
        }
    }

    /** The name in {@code x.name}, {@code has(x.name)} or {@code x["name"]}. */
    private static Optional<String> selectedName(CelExpr expression) {
        if (expression.getKind() == CelExpr.ExprKind.Kind.SELECT) {
            return Optional.of(expression.select().field());
        }
        return Optional.of(expression.callOrDefault())
                .filter(call -> call.function().equals("_[_]"))
                .map(call -> call.args().getLast().constantOrDefault())
                .filter(index -> index.getKind() == CelConstant.Kind.STRING_VALUE)
                .map(CelConstant::stringValue);
    }

    /** Notes the named fields that a decoded key or value has. */
    void see(Object content) {
        seen = true;
        if (content instanceof Map<?, ?> object) {
            byName.forEach(
                    (name, field) -> Optional.ofNullable(object.get(name)).ifPresent(field::see));
        }
        if (!(content instanceof NullValue)) {
            seenWithContent = true;
        }
    }

    /** Returns the path of a field that no record has had, although some had its parent. A parent that was always null proves nothing. */
    Optional<String> unseen(String path) {
        if (!seenWithContent) {
            return Optional.empty();
        }
        return byName.entrySet().stream()
                .filter(field -> !field.getValue().optional)
                .flatMap(field -> field.getValue().seen
                        ? field.getValue().unseen(path + '.' + field.getKey()).stream()
                        : Stream.of(path + '.' + field.getKey()))
                .findFirst();
    }

    boolean isWhole() {
        return whole;
    }

    /** Returns the needed parts of a field, or null if it is not needed. */
    @Nullable
    NamedFields field(String name) {
        return whole ? ALL : byName.get(name);
    }
}
