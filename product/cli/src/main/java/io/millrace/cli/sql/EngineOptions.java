package io.millrace.cli.sql;

import io.millrace.cli.command.CliException;
import io.millrace.sql.Engine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The memory and the disk that a query may use. */
public final class EngineOptions {
    private static final long MEMORY_BYTES_MIN = 64L << 20;

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            description = "Memory for groups, joins and sorting. The rest goes to disk. Default: 1GB.")
    @Nullable
    String memory;

    @Option(names = "--temp-dir", paramLabel = "DIR", description = "Where that rest goes. Default: TMPDIR, or /tmp.")
    @Nullable
    Path directory;

    @Option(
            names = "--files-in",
            paramLabel = "DIR",
            description = "Let the query read no files outside this directory.")
    @Nullable
    Path files;

    @Option(names = "--no-files", description = "Let the query read no files.")
    boolean noFiles;

    public Engine open() {
        Engine engine = openWithAllFiles();
        if (noFiles || files != null) {
            engine.restrictFiles(noFiles ? Optional.empty() : Optional.ofNullable(files));
        }
        return engine;
    }

    /** For statements of Millrace itself. */
    public Engine openWithAllFiles() {
        if (directory != null && !(Files.isDirectory(directory) && Files.isWritable(directory))) {
            throw CliException.usage("--temp-dir must be a writable directory, but it is " + directory + '.');
        }
        return new Engine(
                memory == null ? Engine.MEMORY_BYTES_DEFAULT : bytes("--memory", memory), temporaryDirectory());
    }

    public Path temporaryDirectory() {
        return directory != null
                ? directory
                : Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
    }

    public static long bytes(String option, String text) {
        Matcher size = Pattern.compile("(?i)(\\d{1,6}) ?([MG])(i?B)?").matcher(text);
        long bytes =
                size.matches() ? Long.parseLong(size.group(1)) << (size.group(2).equalsIgnoreCase("G") ? 30 : 20) : 0;
        if (bytes < MEMORY_BYTES_MIN) {
            throw CliException.usage(
                    option + " must be a size of at least 64MB, such as 4GB, but it is '" + text + "'.");
        }
        return bytes;
    }
}
