package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.cli.topic.ConfigEdits;
import io.millrace.insight.change.SettingChange;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;

/** A command that changes a configuration. It asks first if the change can lose records, as a shorter retention does. */
abstract class ConfigChange extends AdminCommand {
    @Mixin
    ConfigTarget target = new ConfigTarget();

    @Mixin
    Confirmation confirmation = new Confirmation();

    /** Returns false after a dry run. */
    final boolean send(Admin admin, SettingChange change) {
        var facts = new AdminChangeFacts(admin);
        change.requireOwnAccess(facts);
        Supplier<String> description = () -> {
            ConfigEdits.send(admin, change, true);
            return change.describe(facts);
        };
        if ((confirmation.isDryRun() || change.needsQuestion()) && !isConfirmed(confirmation, description)) {
            return false;
        }
        ConfigEdits.send(admin, change, false);
        change.warnings(facts).forEach(this::warn);
        return true;
    }
}
