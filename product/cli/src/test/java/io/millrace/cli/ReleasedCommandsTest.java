package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that all commands and options of released versions still exist, because scripts use them. */
class ReleasedCommandsTest {
    private final Map<String, String> helpTexts = new HashMap<>();

    @Test
    void supportsAllReleasedCommandsAndOptions() throws IOException {
        List<String> missing = new ArrayList<>();
        for (String line : released()) {
            int end = line.lastIndexOf(' ');
            String command = line.substring(line.indexOf(' '), end).strip();
            String word = line.substring(end + 1);
            if (!Pattern.compile("(?<![\\w-])" + Pattern.quote(word) + "(?![\\w-])")
                    .matcher(help(command))
                    .find()) {
                missing.add(line);
            }
        }
        assertThat(missing).isEmpty();
    }

    /** The list names the program itself "millrace". */
    private String help(String command) {
        return helpTexts.computeIfAbsent(command.equals("millrace") ? "" : command, path -> {
            List<String> words = new ArrayList<>(path.isEmpty() ? List.of() : List.of(path.split(" ")));
            words.add("--help");
            StringWriter out = new StringWriter();
            PrintWriter printed = new PrintWriter(out);
            assertThat(Main.run(words.toArray(String[]::new), printed, printed))
                    .as("exit code of %s", words)
                    .isEqualTo(ExitCode.DONE);
            return out.toString();
        });
    }

    private static List<String> released() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(ReleasedCommandsTest.class.getResourceAsStream("/released/commands.txt"))) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
