package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.metadata.config.StaticConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Changes of the settings of one topic, group or broker. */
public record ConfigEdits(ConfigResource resource, List<AlterConfigOp> operations) {
    public static String shown(String key, String value) {
        return StaticConfig.isSecret(key) ? "(hidden)" : value;
    }

    public void send(Admin admin, boolean onlyValidates) {
        var options = new AlterConfigsOptions().validateOnly(onlyValidates);
        AdminCommand.awaitTopic(
                resource.name(),
                admin.incrementalAlterConfigs(Map.of(resource, operations), options)
                        .all());
    }

    /** Returns a line for each change, with the present value. */
    public Stream<String> describe(Map<String, String> present) {
        return operations.stream().map(operation -> {
            String key = operation.configEntry().name();
            String after = operation.opType() == AlterConfigOp.OpType.DELETE
                    ? "default"
                    : shown(key, operation.configEntry().value());
            return key + ": " + present.getOrDefault(key, "unknown") + " -> " + after;
        });
    }
}
