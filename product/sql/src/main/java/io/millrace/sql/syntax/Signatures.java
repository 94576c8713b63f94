package io.millrace.sql.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The overloads of the functions that a query calls, from DuckDB's catalog. A macro has the type {@code T} throughout. */
public record Signatures(List<Overload> overloads) {
    public record Overload(String function, String result, List<String> parameters) {}

    /** Returns the arguments of a function, also of one with OVER. In {@code value.paid.year()}, the field is the first. */
    static List<JsonNode> arguments(JsonNode call) {
        List<JsonNode> arguments = new ArrayList<>();
        JsonNode name = call.at("/qualified_name/path");
        if (call.has("function_name") && name.size() > 2) {
            ObjectNode column = JsonNodeFactory.instance.objectNode();
            name.valueStream().limit(name.size() - 1L).forEach(column.putArray("column_names")::add);
            arguments.add(column);
        }
        call.path("arguments").forEach(argument -> arguments.add(argument.path("expression")));
        call.path("children").forEach(arguments::add);
        return arguments;
    }

    static boolean isText(JsonNode node) {
        return node.at("/literal/kind").asText().equals("STRING");
    }

    static boolean isGeneric(String type) {
        return type.matches("(ANY|T)(\\[])*");
    }

    static boolean isTemporal(String type) {
        return type.matches("TIMESTAMP.*|DATE|INTERVAL");
    }

    Set<String> parameterTypes(JsonNode call, int position) {
        return matching(call).stream()
                .map(overload -> overload.parameters().get(position))
                .collect(Collectors.toSet());
    }

    Set<String> resultTypes(JsonNode call) {
        return matching(call).stream().map(Overload::result).collect(Collectors.toSet());
    }

    /** Prefers the overloads that take the call's text constants as text, since {@code strftime} accepts its format on either side. */
    private List<Overload> matching(JsonNode call) {
        List<JsonNode> arguments = arguments(call);
        List<Overload> candidates = overloads.stream()
                .filter(overload ->
                        overload.function().equals(call.path("function_name").asText()))
                .filter(overload -> call.path("class").asText().equals("WINDOW")
                        ? overload.parameters().size() >= arguments.size()
                        : overload.parameters().size() == arguments.size())
                .toList();
        List<Overload> preferred = candidates.stream()
                .filter(overload -> IntStream.range(0, arguments.size())
                        .noneMatch(i -> isText(arguments.get(i))
                                && isTemporal(overload.parameters().get(i))))
                .toList();
        return preferred.isEmpty() ? candidates : preferred;
    }
}
