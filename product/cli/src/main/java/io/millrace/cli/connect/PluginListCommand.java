package io.millrace.cli.connect;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.connect.plugin.PluginDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace connect plugin list}. */
@Command(
        name = "list",
        header = "List the plug-ins on this machine, with their classes.",
        description =
                "It runs code of the plug-ins to get their versions. A worker has those that were there at its start.",
        footer = """
            Examples:
              millrace connect plugin list
              millrace connect plugin list --plugins /srv/plugins --json\
            """)
final class PluginListCommand extends ResultCommand {
    @Mixin
    PluginsOption plugins = new PluginsOption();

    @Override
    public Integer call() {
        Path directory = plugins.directory();
        List<PluginDirectory.Installed> all;
        try {
            all = new PluginDirectory(directory).list();
        } catch (IOException e) {
            throw CliException.failed(
                    "Cannot read the plug-ins in " + directory + ": " + e + ". Name their directory with --plugins.",
                    e);
        }
        if (json) {
            PluginReport.objects(all, directory).forEach(this::printJson);
        } else if (all.isEmpty()) {
            print(directory + " has no plug-ins. Install one with: millrace connect plugin add ARCHIVE\n");
        } else {
            print(PluginReport.table(all));
            for (PluginDirectory.Installed plugin : all) {
                PluginReport.warnOfMissingClasses(plugin, err());
            }
        }
        return ExitCode.DONE;
    }
}
