package io.millrace.compat.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the table in {@code licenses/README.txt} with the jars of the built program, from which all packages are made. */
class BundledLicensesIT {
    private static final Path PROGRAM = Checkout.root().resolve("packages/distribution/target/millrace");
    private static final Path LICENSES = PROGRAM.resolve("licenses");

    private record Row(String jars, List<String> texts) {
        boolean covers(Path jar) {
            return jar.getFileSystem().getPathMatcher("glob:" + jars).matches(jar.getFileName());
        }
    }

    private final List<Row> rows;

    BundledLicensesIT() throws IOException {
        rows = Files.readAllLines(LICENSES.resolve("README.txt")).stream()
                .dropWhile(line -> !line.startsWith("LIBRARY"))
                .skip(1)
                .map(line -> line.split(" {2,}", -1))
                .map(cells -> new Row(cells[1], List.of(cells[2].split(" ", -1))))
                .toList();
    }

    @Test
    void everyLibraryHasALicenseText() throws IOException {
        assertThat(withoutLicense(PROGRAM.resolve("lib")))
                .as("jars that need a row and texts in packages/distribution/src/main/licenses")
                .isEmpty();
    }

    @Test
    void findsAJarWithoutALicenseText(@TempDir Path lib) throws IOException {
        Path jar = lib.resolve("unlisted-1.0.jar");
        try (var zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("META-INF/NOTICE"));
        }

        assertThat(withoutLicense(lib)).containsExactly(jar);
    }

    @Test
    void everyRowNamesBundledJarsAndExistingTexts() throws IOException {
        List<Path> jars = libraries(PROGRAM.resolve("lib"));

        assertThat(rows).isNotEmpty().allSatisfy(row -> {
            assertThat(jars).anyMatch(row::covers);
            row.texts().forEach(text -> assertThat(LICENSES.resolve(text)).isNotEmptyFile());
        });
    }

    private List<Path> withoutLicense(Path lib) throws IOException {
        var missing = new ArrayList<Path>();
        for (Path jar : libraries(lib)) {
            if (rows.stream().noneMatch(row -> row.covers(jar)) && !containsLicense(jar)) {
                missing.add(jar);
            }
        }
        return missing;
    }

    private static boolean containsLicense(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream().anyMatch(entry -> entry.getName().matches("(META-INF/)?LICENSE(\\.txt|\\.md)?"));
        }
    }

    private static List<Path> libraries(Path lib) throws IOException {
        try (var files = Files.walk(lib)) {
            return files.filter(file -> file.getFileName().toString().matches("(?!millrace-).*\\.jar"))
                    .toList();
        }
    }
}
