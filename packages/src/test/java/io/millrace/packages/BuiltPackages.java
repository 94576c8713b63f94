package io.millrace.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds the results of {@code packages/assemble}. */
final class BuiltPackages {
    static final Path DIRECTORY = Path.of("target/dist").toAbsolutePath();

    private BuiltPackages() {}

    static Path endingWith(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
