package io.millrace.cli.config;

import io.millrace.insight.change.SettingChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace config set}. */
@Command(name = "set", header = "Set keys to new values, without a restart.", footer = """
    Examples:
      millrace config set retention.ms=1d cleanup.policy=delete --topic orders
      millrace config set log.cleaner.threads=2\
    """)
final class ConfigSetCommand extends ConfigChange {
    @Parameters(arity = "1..*", paramLabel = "KEY=VALUE", description = "Keys with their new values.")
    Map<String, String> values = new LinkedHashMap<>();

    @Override
    protected void run(Admin admin) {
        SettingChange change = SettingChange.parse(target.resource(), values, List.of());
        if (send(admin, change)) {
            change.set().forEach((key, value) -> {
                String shown = SettingChange.shown(key, value);
                printResult(
                        "Set " + key + " to " + shown + " for " + change.target() + '.', "key", key, "value", shown);
            });
        }
    }
}
