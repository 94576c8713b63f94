package io.millrace.console.view;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parameters of a request: from the query of a GET, or the JSON body of a POST. */
public record ConsoleRequest(Map<String, @Nullable Object> parameters) {
    public static ConsoleRequest ofQuery(@Nullable String rawQuery) throws ConsoleException {
        Map<String, @Nullable Object> parameters = new HashMap<>();
        if (rawQuery != null) {
            for (String pair : rawQuery.split("&", -1)) {
                int equals = pair.indexOf('=');
                if (equals > 0) {
                    parameters.put(pair.substring(0, equals), decoded(pair.substring(equals + 1)));
                }
            }
        }
        return new ConsoleRequest(parameters);
    }

    private static String decoded(String raw) throws ConsoleException {
        try {
            return URLDecoder.decode(raw, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ConsoleException("The address has an invalid escape sequence: " + raw);
        }
    }

    /** The parameter; empty if it is missing, null or empty text. */
    public Optional<String> find(String name) {
        return Optional.ofNullable(parameters.get(name)).map(Object::toString).filter(text -> !text.isEmpty());
    }

    public String text(String name) throws ConsoleException {
        return find(name).orElseThrow(() -> new ConsoleException("Please enter a value for: " + name));
    }

    /** The lines of a parameter, without blank ones and without white space at their ends. */
    public List<String> lines(String name) {
        return find(name).stream()
                .flatMap(String::lines)
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** A parameter that is a JSON object of texts. */
    public Map<String, String> texts(String name) throws ConsoleException {
        if (!(parameters.get(name) instanceof Map<?, ?> object)) {
            throw new ConsoleException("Please send a JSON object for: " + name);
        }
        Map<String, String> texts = new HashMap<>();
        for (Map.Entry<?, ?> field : object.entrySet()) {
            if (!(field.getValue() instanceof String text)) {
                throw new ConsoleException("Please send only texts as the values of: " + name);
            }
            texts.put(String.valueOf(field.getKey()), text);
        }
        return texts;
    }

    public long number(String name, long ifMissing) throws ConsoleException {
        Optional<String> text = find(name);
        try {
            return text.isEmpty() ? ifMissing : Long.parseLong(text.get().trim());
        } catch (NumberFormatException e) {
            throw new ConsoleException("Please enter a whole number for: " + name);
        }
    }

    public int intNumber(String name, int ifMissing) throws ConsoleException {
        long number = number(name, ifMissing);
        if (number != (int) number) {
            throw new ConsoleException("The number " + number + " is out of range for: " + name);
        }
        return (int) number;
    }

    /** Whether a text contains the parameter {@code search}, in any case. */
    public boolean finds(String text) {
        return text.toLowerCase(Locale.ROOT).contains(find("search").orElse("").toLowerCase(Locale.ROOT));
    }

    public boolean flag(String name) {
        return find(name).filter("true"::equals).isPresent();
    }

    /** Whether the page only asks what the change would destroy. */
    public boolean isPreview() {
        return flag("preview");
    }
}
