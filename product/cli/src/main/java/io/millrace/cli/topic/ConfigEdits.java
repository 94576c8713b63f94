package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.ResourceWriter;
import io.millrace.insight.change.SettingChange;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;

/** Sends changes of the settings of one topic, group or broker. */
public final class ConfigEdits {
    private ConfigEdits() {}

    public static void send(Admin admin, SettingChange change, boolean onlyValidates) {
        var options = new AlterConfigsOptions().validateOnly(onlyValidates);
        Map<ConfigResource, Collection<AlterConfigOp>> edits =
                Map.of(change.resource(), ResourceWriter.edits(change.set(), change.reset()));
        AdminCommand.awaitTopic(
                change.resource().name(),
                admin.incrementalAlterConfigs(edits, options).all());
    }
}
