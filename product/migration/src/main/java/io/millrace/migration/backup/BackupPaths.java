package io.millrace.migration.backup;

import io.millrace.migration.MigrationException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the backup file for a path that the user has given. In a directory, backups are named by their time. */
final class BackupPaths {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'millrace-'uuuuMMdd'T'HHmmss.SSS'Z.backup'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final Pattern ANY_NAME = Pattern.compile("millrace-\\d{8}T[\\d.]+Z\\.backup");

    private BackupPaths() {}

    static Path toWrite(String given) {
        Path path = Path.of(given);
        if (given.endsWith("/") || Files.isDirectory(path)) {
            return path.resolve(NAME.format(Instant.now()));
        }
        if (Files.exists(path)) {
            throw new MigrationException(
                    MigrationException.Kind.INVALID_ARGUMENT,
                    path + " exists already. Choose another name, or a directory.");
        }
        return path;
    }

    static Path toRead(Path path) throws IOException {
        Optional<Path> found = Optional.of(path).filter(Files::exists);
        if (Files.isDirectory(path)) {
            try (Stream<Path> files = Files.list(path)) {
                found = files.filter(file -> ANY_NAME.matcher(String.valueOf(file.getFileName()))
                                .matches())
                        .max(Comparator.naturalOrder());
            }
        }
        return found.orElseThrow(() -> new MigrationException(
                MigrationException.Kind.NOT_FOUND,
                "There is no backup at " + path + ". Name the file that 'millrace backup PATH' has written."));
    }

    /** @param verb "read" or "write" */
    static MigrationException failure(String verb, Path path, Exception failure) {
        Throwable cause =
                failure instanceof UncheckedIOException wrapper ? Objects.requireNonNull(wrapper.getCause()) : failure;
        return new MigrationException(
                "Cannot " + verb + ' ' + path + ": " + cause.getMessage() + " ("
                        + cause.getClass().getSimpleName() + "). Check the path, its permissions and its disk.",
                failure);
    }
}
