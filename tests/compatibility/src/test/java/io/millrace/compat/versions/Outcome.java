package io.millrace.compat.versions;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/**
 * The part of a response that is compared.
 *
 * @param errors the error codes other than NONE, by the path of their field
 * @param throttled whether the response has a throttle time
 */
record Outcome(Map<String, Errors> errors, boolean throttled) {
    private static final String THROTTLED = "throttled";
    private static final String NO_ERROR = "ok";

    /** Reads the text of {@link #toString}. */
    static Outcome parse(List<String> words) {
        var errors = new TreeMap<String, Errors>();
        words.stream()
                .map(word -> word.split("=", -1))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> errors.put(pair[0], Errors.valueOf(pair[1])));
        return new Outcome(errors, words.contains(THROTTLED));
    }

    static Outcome of(JsonNode response) {
        var errors = new TreeMap<String, Errors>();
        collect("", response, errors);
        return new Outcome(errors, response.path("throttleTimeMs").asInt() > 0);
    }

    private static void collect(String path, JsonNode node, Map<String, Errors> errors) {
        if (node.isArray()) {
            node.forEach(element -> collect(path, element, errors));
        } else if (node.isObject()) {
            node.properties().forEach(field -> collect(path + "/" + field.getKey(), field.getValue(), errors));
        } else if (path.toLowerCase(Locale.ROOT).endsWith("errorcode") && node.asInt() != 0) {
            errors.put(path, Errors.forCode(node.shortValue()));
        }
    }

    boolean has(Errors error) {
        return error == Errors.NONE ? errors.isEmpty() : errors.containsValue(error);
    }

    /** Returns this outcome with another error in place of one. */
    Outcome replace(Errors from, Errors to) {
        var replaced = new TreeMap<>(errors);
        replaced.replaceAll((_, error) -> error == from ? to : error);
        replaced.values().remove(Errors.NONE);
        return new Outcome(replaced, throttled);
    }

    @Override
    public String toString() {
        var codes = errors.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        return (codes.isEmpty() ? NO_ERROR : codes) + (throttled ? " " + THROTTLED : "");
    }
}
