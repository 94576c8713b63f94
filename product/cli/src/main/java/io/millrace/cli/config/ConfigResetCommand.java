package io.millrace.cli.config;

import io.millrace.insight.change.SettingChange;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace config reset}. */
@Command(name = "reset", header = "Reset keys to their defaults.", footer = """
    Examples:
      millrace config reset retention.ms --topic orders\
    """)
final class ConfigResetCommand extends ConfigChange {
    @Parameters(arity = "1..*", paramLabel = "KEY", description = "Names of the keys.")
    List<String> keys = List.of();

    @Override
    protected void run(Admin admin) {
        var change = new SettingChange(target.resource(), Map.of(), keys);
        if (send(admin, change)) {
            keys.forEach(
                    key -> printResult("Reset " + key + " of " + change.target() + '.', "key", key, "reset", true));
        }
    }
}
