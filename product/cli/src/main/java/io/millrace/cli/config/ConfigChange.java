package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Mixin;

/** A command that changes a configuration. */
abstract class ConfigChange extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    final void change(Admin admin, List<AlterConfigOp> operations) {
        ConfigResource resource = target.resource();
        await(
                admin.incrementalAlterConfigs(Map.of(resource, operations))
                        .values()
                        .get(resource),
                UnknownTopicOrPartitionException.class,
                CliException.topicNotFound(resource.name()));
    }
}
