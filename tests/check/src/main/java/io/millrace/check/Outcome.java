package io.millrace.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of a job.
 *
 * @param skipped the name of each skipped test, and the reason
 * @param failures the name of each failed test, and its stack trace or output
 */
record Outcome(int passed, List<String> skipped, List<String> failures) {
    private static final String SEPARATOR = "\0";

    static Outcome failure(String text) {
        return new Outcome(0, List.of(), List.of(text));
    }

    /** Writes the two counts and all texts, separated by zero bytes. */
    void write(Path file) throws IOException {
        var fields = new ArrayList<>(List.of(Integer.toString(passed), Integer.toString(skipped.size())));
        fields.addAll(skipped);
        fields.addAll(failures);
        String text =
                fields.stream().map(each -> each.replace(SEPARATOR, "\\0")).collect(Collectors.joining(SEPARATOR));
        // Unlike writeString, getBytes accepts the unpaired surrogates that random inputs have.
        Files.write(file, text.getBytes(UTF_8));
    }

    static Outcome read(Path file) throws IOException {
        List<String> fields = List.of(Files.readString(file).split(SEPARATOR, -1));
        int firstFailure = 2 + Integer.parseInt(fields.get(1));
        return new Outcome(
                Integer.parseInt(fields.getFirst()),
                fields.subList(2, firstFailure),
                fields.subList(firstFailure, fields.size()));
    }
}
