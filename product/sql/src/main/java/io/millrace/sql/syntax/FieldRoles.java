package io.millrace.sql.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The uses that a query makes of its fields, by their names. It does not change after its construction. */
public final class FieldRoles {
    public enum Role {
        /** An argument of a function of text, or compared with text that is not a number. */
        TEXT,
        /** This role and the next three are types, of which an absent field needs one to choose an overload. */
        VARCHAR,
        TIMESTAMPTZ,
        TIMESTAMP,
        DATE,
        LIST,
        /** An argument of a function such as {@code len}, which takes text or a list. */
        MAY_BE_LIST
    }

    private static final Pattern NUMBER = Pattern.compile("\\s*[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?\\s*");
    private static final Pattern NUMBER_TYPE = Pattern.compile(".*INT(EGER)?|DOUBLE|FLOAT|DECIMAL");

    public static final FieldRoles NONE = new FieldRoles(MissingNode.getInstance(), new Signatures(List.of()));

    private final Signatures signatures;
    private final FieldOrigins origins;

    /** A field can have the name of a table, whose columns are not its fields. */
    private final Set<String> tables;

    private final SetMultimap<String, Role> roles = LinkedHashMultimap.create();
    private final SetMultimap<String, String> nested = LinkedHashMultimap.create();
    private final SetMultimap<String, String> spellings = LinkedHashMultimap.create();

    public FieldRoles(JsonNode tree, Signatures signatures) {
        this.signatures = signatures;
        this.origins = FieldOrigins.byName(tree, signatures);
        this.tables = SyntaxNodes.tableNames(tree);
        visit(tree);
    }

    public boolean has(String field, Role role) {
        return roles.containsEntry(SyntaxNodes.lower(field), role);
    }

    /** Returns the names that the query reads from this field, or from its elements. They are in lower case. */
    public Set<String> nestedFields(String field) {
        return ImmutableSet.copyOf(nested.get(SyntaxNodes.lower(field)));
    }

    /** Returns one of the {@link #nestedFields} as the query writes it. */
    public Set<String> spellings(String nestedField) {
        return ImmutableSet.copyOf(spellings.get(nestedField));
    }

    private void visit(JsonNode node) {
        String type = node.path("type").asText();
        List<JsonNode> arguments = SyntaxNodes.arguments(node);
        if (node.has("column_names")) {
            List<String> path = SyntaxNodes.path(node);
            for (int i = tables.contains(SyntaxNodes.lower(path.getFirst())) ? 2 : 1; i < path.size(); i++) {
                addNested(origins.of(path.subList(0, i)), path.get(i));
            }
        } else if (SyntaxNodes.isExtraction(node)) {
            extraction(arguments.getFirst(), arguments.getLast());
        } else if (type.startsWith("COMPARE_")) {
            comparison(SyntaxNodes.operands(node));
        } else if (type.equals("OPERATOR_COALESCE")) {
            shareType(arguments);
        } else if (type.equals("CASE_EXPR")) {
            shareType(SyntaxNodes.branches(node));
        } else if (node.has("function_name")) {
            call(node, arguments);
        }
        node.forEach(this::visit);
    }

    private void addNested(Set<String> parents, String name) {
        spellings.put(SyntaxNodes.lower(name), name);
        parents.forEach(parent -> nested.put(parent, SyntaxNodes.lower(name)));
    }

    private void extraction(JsonNode source, JsonNode index) {
        if (SyntaxNodes.isText(index)) {
            addNested(origins.of(source), index.at("/literal/text").asText());
        } else {
            mark(source, Role.MAY_BE_LIST);
        }
    }

    private void comparison(List<JsonNode> operands) {
        shareType(operands);
        if (operands.stream().anyMatch(this::isTemporal)) {
            operands.stream().filter(FieldRoles::isArithmetic).forEach(operand -> markTime(operand, Role.TIMESTAMPTZ));
        }
    }

    private void shareType(List<JsonNode> expressions) {
        if (expressions.stream().anyMatch(FieldRoles::isWord)) {
            expressions.forEach(expression -> mark(expression, Role.TEXT));
        }
    }

    private static boolean isWord(JsonNode node) {
        return SyntaxNodes.isText(node)
                && !NUMBER.matcher(node.at("/literal/text").asText()).matches();
    }

    private void call(JsonNode call, List<JsonNode> arguments) {
        String function = call.path("function_name").asText();
        if (function.matches("nullif|ifnull|(list|array)_(contains|has|position)")) {
            shareType(arguments);
        } else if (function.equals("contains") && arguments.stream().allMatch(each -> each.has("column_names"))) {
            arguments.forEach(argument -> mark(argument, Role.VARCHAR));
        }
        if (isArithmetic(call) && arguments.stream().anyMatch(this::isTemporal)) {
            markTime(call, function.matches("add|subtract") ? Role.TIMESTAMP : Role.TIMESTAMPTZ);
        }
        for (int i = 0; i < arguments.size(); i++) {
            argument(arguments.get(i), function.equals("unnest") ? Set.of("T[]") : signatures.parameterTypes(call, i));
        }
    }

    private void argument(JsonNode argument, Set<String> accepted) {
        boolean takesList = accepted.stream().anyMatch(type -> type.endsWith("]"));
        if (accepted.contains("ANY")
                || accepted.contains("T")
                || accepted.stream().anyMatch(NUMBER_TYPE.asMatchPredicate())) {
            return;
        }
        if (accepted.contains("VARCHAR")) {
            mark(argument, Role.TEXT);
            if (takesList) {
                mark(argument, Role.MAY_BE_LIST);
            }
        } else if (takesList) {
            mark(argument, Role.LIST);
        } else if (accepted.contains("TIMESTAMP WITH TIME ZONE")) {
            markTime(argument, Role.TIMESTAMPTZ);
        } else if (accepted.contains("TIMESTAMP") || accepted.contains("DATE")) {
            markTime(argument, accepted.contains("TIMESTAMP") ? Role.TIMESTAMP : Role.DATE);
        }
    }

    private static boolean isArithmetic(JsonNode node) {
        return node.path("function_name").asText().matches("[+-]|add|subtract|date_add");
    }

    /** Only a date can be added to an integer. */
    private void markTime(JsonNode expression, Role role) {
        if (!isArithmetic(expression)) {
            mark(expression, role);
            return;
        }
        List<JsonNode> operands = SyntaxNodes.arguments(expression);
        boolean addsDays = operands.stream()
                .anyMatch(operand -> operand.at("/literal/kind").asText().equals("INTEGER"));
        operands.forEach(operand -> markTime(operand, addsDays ? Role.DATE : role));
    }

    private boolean isTemporal(JsonNode node) {
        Set<String> results = signatures.resultTypes(node);
        return String.join(".", SyntaxNodes.path(node)).matches("(?i)time|current_(date|timestamp)")
                || Signatures.isTemporal(node.at("/type_expr/type_name").asText())
                || (!results.isEmpty() && results.stream().allMatch(Signatures::isTemporal));
    }

    private void mark(JsonNode expression, Role role) {
        origins.of(expression).forEach(name -> roles.put(name, role));
    }
}
