package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Checks for programs and files that the build does not provide. If one is missing, JUnit skips the test. With
 * {@code CHECK_STRICT=1} in the environment the test fails instead.
 */
public final class Prerequisite {
    private Prerequisite() {}

    public static void file(Path file, String description) {
        require(Files.exists(file), description);
    }

    /** Requires a command on the {@code PATH}. */
    public static void command(String name) {
        require(isOnPath(name), name);
    }

    public static boolean isOnPath(String name) {
        var folders = System.getenv("PATH").split(":");
        return Arrays.stream(folders).anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
    }

    /** Requires that a command exists and exits with 0, for example {@code python3 -c "import kafka"}. */
    public static void probe(String description, String... command) {
        command(Path.of(command[0]).getFileName().toString());
        require(ForkedCommand.of(command).run().exitCode() == 0, description);
    }

    /** Requires that a path is on a file system of one of these types. */
    public static void fileSystem(Path path, String... types) throws IOException {
        skipUnless(
                List.of(types).contains(Files.getFileStore(path).type()),
                path + " is not on " + String.join(" or ", types));
    }

    private static void require(boolean present, String description) {
        skipUnless(present, description + " is not installed");
    }

    private static void skipUnless(boolean present, String reason) {
        var message = "skipped: " + reason;
        if ("1".equals(System.getenv("CHECK_STRICT"))) {
            assertThat(present).as(message).isTrue();
        }
        assumeTrue(present, message);
    }
}
