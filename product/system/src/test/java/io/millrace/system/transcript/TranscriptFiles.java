package io.millrace.system.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Compares decisions with a transcript. Each line at the margin is an event, and the indented lines below it are its effects.
 *
 * <p>{@code -Dtranscripts.write=true} writes the indented lines again. Review the difference before you commit it.
 */
public final class TranscriptFiles {
    private static final String INDENT = "    ";

    private TranscriptFiles() {}

    /** @param directory below {@code src/test/resources} */
    public static List<Path> in(String directory) throws IOException {
        try (var files = Files.list(Path.of("src/test/resources", directory))) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith("README.txt"))
                    .sorted()
                    .toList();
        }
    }

    /** @param effects runs a line */
    public static void assertReplays(Path file, Function<TranscriptLine, List<String>> effects) throws IOException {
        List<String> expected = Files.readAllLines(file);
        List<String> actual = new ArrayList<>();
        for (String text : expected) {
            if (text.isBlank() || text.startsWith("#")) {
                actual.add(text);
            } else if (!text.startsWith(INDENT)) {
                actual.add(text);
                TranscriptLine line = TranscriptLine.parse(text);
                effects.apply(line).forEach(effect -> actual.add(INDENT + effect));
                assertThat(line.options()).as("unknown options in: %s", text).isEmpty();
            }
        }
        if (Boolean.getBoolean("transcripts.write")) {
            Files.write(file, actual);
        }
        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));
    }
}
