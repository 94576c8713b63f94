package io.millrace.replication.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the decisions of a partition with the transcripts in {@code src/test/resources/transcripts}.
 *
 * <p>{@code -Dtranscripts.write=true} writes the indented lines again. Review the difference before you commit it.
 */
class TranscriptTest {
    private static final String INDENT = "    ";

    static List<Path> transcripts() throws IOException {
        try (var files = Files.list(Path.of("src/test/resources/transcripts"))) {
            return files.filter(file -> !file.endsWith("README.txt")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("transcripts")
    void decidesAsInTranscript(Path file) throws IOException {
        List<String> expected = Files.readAllLines(file);
        Transcript transcript = new Transcript();
        List<String> actual = new ArrayList<>();
        for (String line : expected) {
            if (line.isBlank() || line.startsWith("#")) {
                actual.add(line);
            } else if (!line.startsWith(INDENT)) {
                actual.add(line);
                transcript.run(line).forEach(effect -> actual.add(INDENT + effect));
            }
        }
        if (Boolean.getBoolean("transcripts.write")) {
            Files.write(file, actual);
        }
        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));
    }
}
