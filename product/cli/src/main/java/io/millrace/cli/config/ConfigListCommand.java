package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace config list}. */
@Command(name = "list", header = "List values, and where each of them was set.", footer = """
            Examples:
              millrace config list --topic orders
              millrace config list --broker 1 --all\
            """)
final class ConfigListCommand extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    @Option(names = "--all", description = "Also list keys that have their default value.")
    boolean all;

    @Override
    protected void run(Admin admin) {
        List<ConfigEntry> entries = target.entries(admin).stream()
                .filter(entry -> all || entry.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG)
                .toList();
        if (json) {
            entries.forEach(entry -> printJson(JsonText.object(
                    "key", entry.name(), "value", entry.value(), "source", ConfigTarget.source(entry))));
        } else if (entries.isEmpty()) {
            print("All keys have their default values. --all lists them.\n");
        } else {
            Table table = new Table("KEY", "VALUE", "SOURCE");
            entries.forEach(entry -> table.row(entry.name(), ConfigTarget.text(entry), ConfigTarget.source(entry)));
            print(table.text());
        }
    }
}
