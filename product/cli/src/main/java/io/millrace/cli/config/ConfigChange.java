package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.topic.ConfigEdits;
import io.millrace.insight.change.ConfigRemovals;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import picocli.CommandLine.Mixin;

/** A command that changes a configuration. It asks first if the change can lose records, as a shorter retention does. */
abstract class ConfigChange extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    @Mixin
    Confirmation confirmation = new Confirmation();

    /** Returns false after a dry run. */
    final boolean change(Admin admin, List<AlterConfigOp> operations) {
        var changes = new ConfigEdits(target.resource(), operations);
        boolean isShown = confirmation.isDryRun() || operations.stream().anyMatch(ConfigChange::canLoseRecords);
        if (isShown && !isConfirmed(confirmation, () -> describe(admin, changes))) {
            return false;
        }
        changes.send(admin, false);
        return true;
    }

    private static boolean canLoseRecords(AlterConfigOp operation) {
        ConfigEntry entry = operation.configEntry();
        return ConfigRemovals.canLoseRecords(
                entry.name(),
                operation.opType() == AlterConfigOp.OpType.SET ? Optional.of(entry.value()) : Optional.empty());
    }

    private String describe(Admin admin, ConfigEdits changes) {
        changes.send(admin, true);
        return changes.describe(
                        target.entries(admin).stream().collect(Collectors.toMap(ConfigEntry::name, ConfigTarget::text)))
                .collect(Collectors.joining("\n  ", "This changes " + target.describe() + ":\n  ", ""));
    }
}
