package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Mixin;

/** A command that changes a configuration. */
abstract class ConfigChange extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    final void change(Admin admin, List<AlterConfigOp> operations) {
        ConfigResource resource = target.resource();
        awaitTopic(
                resource.name(),
                admin.incrementalAlterConfigs(Map.of(resource, operations))
                        .values()
                        .get(resource));
    }
}
