package io.millrace.cli.connect;

import io.millrace.cli.command.Contexts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that names the directory of plug-ins. */
final class PluginsOption {
    /** The Debian package creates it. */
    private static final Path OF_SYSTEM = Path.of("/usr/local/lib/millrace/plugins");

    @Option(
            names = "--plugins",
            paramLabel = "DIR",
            description =
                    "Directory of the plug-ins. Default: /usr/local/lib/millrace/plugins if it exists, or ~/.local/share/millrace/plugins.")
    @Nullable
    Path given;

    Path directory() {
        if (given != null) {
            return given;
        }
        return Files.isDirectory(OF_SYSTEM)
                ? OF_SYSTEM
                : Contexts.variable("XDG_DATA_HOME")
                        .map(Path::of)
                        .orElseGet(() -> Path.of(
                                Contexts.variable("HOME").orElse(System.getProperty("user.home")), ".local", "share"))
                        .resolve("millrace", "plugins");
    }
}
