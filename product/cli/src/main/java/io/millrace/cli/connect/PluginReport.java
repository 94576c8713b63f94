package io.millrace.cli.connect;

import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.connect.plugin.PluginDirectory;
import io.millrace.system.UntrustedText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Formats installed plug-ins. The methods of a command must not name the worker's classes in their signatures: picocli reflects on them
 * also where those classes are not on the class path.
 */
final class PluginReport {
    private static final int SHOWN_MAX = 20;

    private PluginReport() {}

    static List<Map<String, @Nullable Object>> objects(List<PluginDirectory.Installed> all, Path directory) {
        return all.stream().map(plugin -> object(plugin, directory)).toList();
    }

    private static Map<String, @Nullable Object> object(PluginDirectory.Installed plugin, Path directory) {
        var classes = plugin.classes().stream()
                .map(each -> JsonText.object("type", each.type(), "class", each.className(), "version", each.version()))
                .toList();
        String place = directory.resolve(plugin.name()).toString();
        return JsonText.object(
                "name", plugin.name(), "directory", place, "classes", classes, "missing", plugin.missing());
    }

    static String table(List<PluginDirectory.Installed> all) {
        var table = new Table("NAME", "TYPE", "CLASS", "VERSION");
        for (PluginDirectory.Installed plugin : all) {
            if (plugin.classes().isEmpty()) {
                table.row(plugin.name(), "-", "none that can be loaded", "-");
            }
            plugin.classes().forEach(each -> table.row(plugin.name(), each.type(), each.className(), each.version()));
        }
        return table.text();
    }

    static void warnOfMissingClasses(PluginDirectory.Installed plugin, PrintWriter err) {
        List<String> missing = plugin.missing();
        if (missing.isEmpty()) {
            return;
        }
        var text =
                new StringBuilder("Warning: " + plugin.name() + " uses parts of Kafka that a worker does not have:\n");
        missing.stream()
                .limit(SHOWN_MAX)
                .forEach(name -> text.append("  ").append(name).append('\n'));
        if (missing.size() > SHOWN_MAX) {
            text.append("  and ").append(missing.size() - SHOWN_MAX).append(" more\n");
        }
        text.append(
                "A task fails if it reaches one of them. In that case, install a version of the plug-in for Kafka 4.\n");
        err.print(UntrustedText.lines(text.toString()));
        err.flush();
    }
}
