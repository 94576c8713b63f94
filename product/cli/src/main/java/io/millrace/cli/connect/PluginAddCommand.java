package io.millrace.cli.connect;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.connect.plugin.PluginDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace connect plugin add}. */
@Command(
        name = "add",
        header = "Install a plug-in on this machine, and list its classes.",
        description =
                "It runs code of the plug-in, so install only what you trust. Each worker needs the plug-in, and finds it at its next start.",
        footer = """
            Examples:
              millrace connect plugin add debezium-connector-postgres-plugin.tar.gz
              millrace connect plugin add s3-sink.zip --plugins /srv/plugins\
            """)
final class PluginAddCommand extends ResultCommand {
    @Parameters(paramLabel = "ARCHIVE", description = "A .zip, .tar.gz or .jar file, or a directory with jars.")
    Path archive = Path.of("");

    @Mixin
    PluginsOption plugins = new PluginsOption();

    @Override
    public Integer call() {
        if (!Files.exists(archive)) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "The file " + archive + " does not exist. Download the plug-in first.");
        }
        var directory = new PluginDirectory(plugins.directory());
        Path place = directory.placeOf(archive);
        try {
            PluginDirectory.Installed installed = directory.add(archive);
            List<PluginDirectory.Found> found = installed.classes();
            PluginReport.warnOfMissingClasses(installed, err());
            if (found.isEmpty()) {
                throw CliException.failed(
                        archive + " has no connector, converter or transformation that can be loaded, so nothing was"
                                + " installed. Use the archive for Kafka Connect, with all its libraries.");
            }
            var table = new Table("TYPE", "CLASS", "VERSION");
            for (PluginDirectory.Found each : found) {
                table.row(each.type(), each.className(), each.version());
                if (json) {
                    printJson(JsonText.object(
                            "type",
                            each.type(),
                            "class",
                            each.className(),
                            "version",
                            each.version(),
                            "directory",
                            place.toString()));
                }
            }
            if (!json) {
                print(table.text() + "\nInstalled in " + place + ". Restart the workers of this machine.\n");
            }
            return ExitCode.DONE;
        } catch (FileAlreadyExistsException e) {
            throw CliException.failed(
                    e.getFile()
                            + " exists. To install the plug-in again, remove it first with: millrace connect plugin remove "
                            + place.getFileName(),
                    e);
        } catch (AccessDeniedException e) {
            throw CliException.failed(
                    "Permission denied for " + e.getFile() + ". Use sudo, or name another directory with --plugins.",
                    e);
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot install " + archive + ": " + Objects.toString(e.getMessage(), "it ends too early") + '.',
                    e);
        }
    }
}
