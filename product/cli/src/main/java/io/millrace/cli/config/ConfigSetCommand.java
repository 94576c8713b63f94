package io.millrace.cli.config;

import io.millrace.cli.topic.ConfigEdits;
import io.millrace.cli.topic.SettingUnits;
import io.millrace.client.ResourceWriter;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.security.acl.Principals;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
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
        values = SettingUnits.resolve(values);
        if (!change(admin, ResourceWriter.edits(values, List.of()))) {
            return;
        }
        if (target.resource().type() == ConfigResource.Type.TOPIC) {
            warnOfKeysWithoutEffect(values.keySet());
        }
        Principals.parseList(values.getOrDefault(BrokerAclKeys.SUPER_USERS, ""))
                .forEach(principal -> warnOfUnusedPrincipal(admin, principal.toString()));
        values.forEach((key, value) -> {
            String shown = ConfigEdits.shown(key, value);
            printResult("Set " + key + " to " + shown + " for " + target.describe() + '.', "key", key, "value", shown);
        });
    }
}
