package io.millrace.system.transcript;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The words of a line: a command, perhaps one argument, and options of the form name=value. Reading an option removes it. */
public record TranscriptLine(String command, String argument, Map<String, String> options) {
    static TranscriptLine parse(String text) {
        List<String> words = List.of(text.split(" +", -1));
        Map<String, String> options = new HashMap<>();
        String argument = "";
        for (String word : words.subList(1, words.size())) {
            int equals = word.indexOf('=');
            if (equals < 0) {
                argument = word;
            } else {
                options.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return new TranscriptLine(words.getFirst(), argument, options);
    }

    public int number() {
        return Integer.parseInt(argument);
    }

    public String text(String name, String otherwise) {
        return Objects.requireNonNullElse(options.remove(name), otherwise);
    }

    public int number(String name, long otherwise) {
        return Integer.parseInt(text(name, Long.toString(otherwise)));
    }

    public boolean flag(String name, boolean otherwise) {
        return Boolean.parseBoolean(text(name, Boolean.toString(otherwise)));
    }

    public List<String> words(String name, List<String> otherwise) {
        String words = options.remove(name);
        return words == null
                ? otherwise
                : Arrays.stream(words.split(",", -1))
                        .filter(word -> !word.isEmpty())
                        .toList();
    }

    public List<Integer> ids(String name, List<Integer> otherwise) {
        return words(name, otherwise.stream().map(String::valueOf).toList()).stream()
                .map(Integer::valueOf)
                .toList();
    }

    public IllegalArgumentException unknownCommand() {
        return new IllegalArgumentException("Unknown command in a transcript: " + command);
    }
}
