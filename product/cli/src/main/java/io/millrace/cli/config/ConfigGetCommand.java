package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code millrace config get}. */
@Command(name = "get", header = "Print the value of a key.", footer = """
    Examples:
      millrace config get retention.ms --topic orders
      millrace config get log.retention.hours\
    """)
final class ConfigGetCommand extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    @Parameters(paramLabel = "KEY", description = "Name of the key.")
    String key = "";

    @Override
    protected void run(Admin admin) {
        ConfigEntry found = target.entries(admin).stream()
                .filter(entry -> entry.name().equals(key))
                .findFirst()
                .orElseThrow(() -> new CliException(
                        ExitCode.NOT_FOUND,
                        "There is no key '" + key + "' for " + target.describe()
                                + ". 'millrace config list --all' lists all keys."));
        printResult(ConfigTarget.text(found), "key", key, "value", found.value(), "source", ConfigTarget.source(found));
    }
}
