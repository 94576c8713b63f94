package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code millrace cluster upgrade}. */
@Command(
        name = "upgrade",
        header = "Raise the feature level after an upgrade of all brokers.",
        description = """
            Until then all brokers behave like the old version, so that old and new ones work
            together.

            Brokers of the old version cannot start after this, and the level cannot be
            lowered.\
            """,
        footer = """
            Examples:
              millrace cluster upgrade --dry-run
              millrace cluster upgrade --yes\
            """)
final class ClusterUpgradeCommand extends AdminCommand {
    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Override
    protected void run(Admin admin) {
        Collection<Node> brokers = allBrokers(admin);
        FeatureLevels levels = FeatureLevels.of(admin, brokers, client.timeoutMs());
        if (levels.supported().isEmpty()) {
            throw CliException.failed(
                    "No broker has reported its feature level in time. Run 'millrace doctor', or raise --timeout.");
        }
        boolean execute = !confirmation.isDryRun();
        Optional<String> unfinished = levels.unfinishedUpgrade();
        if (execute && unfinished.isPresent()) {
            throw CliException.failed(
                    "The cluster stays at feature level " + levels.cluster() + ". " + unfinished.get());
        }
        if (execute && levels.canUpgrade()) {
            confirmation.ask(() -> "This raises the feature level from " + levels.cluster() + " to "
                    + levels.highestCommon() + ". It cannot be lowered, and older brokers cannot start afterwards.");
            FeatureUpdate update = new FeatureUpdate((short) levels.highestCommon(), FeatureUpdate.UpgradeType.UPGRADE);
            await(admin.updateFeatures(Map.of(FeatureLevels.FEATURE, update), new UpdateFeaturesOptions())
                    .all());
        }
        printResult(
                text(levels, brokers, execute),
                "level",
                execute ? levels.highestCommon() : levels.cluster(),
                "possible",
                levels.highestCommon(),
                "unanswered",
                levels.unanswered(brokers));
    }

    private String text(FeatureLevels levels, Collection<Node> brokers, boolean executed) {
        if (!levels.canUpgrade()) {
            return "The cluster has feature level " + levels.cluster() + ", the highest that all brokers support."
                    + levels.unfinishedUpgrade().map(advice -> ' ' + advice).orElse("");
        }
        return executed
                ? "The cluster now has feature level " + levels.highestCommon() + "."
                : "The cluster has feature level " + levels.cluster() + ". " + levels.support(brokers)
                        + " Run this again with " + confirmation.executeOption()
                        + " to enable it. It cannot be lowered.";
    }
}
