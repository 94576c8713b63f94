package io.millrace.cli.migration;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.Table;
import io.millrace.client.ClusterAdmin;
import io.millrace.protocol.operation.OperationType;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** Base of the commands for a standby. */
abstract class StandbySubcommand extends ResultCommand {
    private static final Duration FOLLOW_MIN = Duration.ofMinutes(1);

    @Mixin
    ClientOptions client = new ClientOptions();

    /** @param properties those with which the command has reached the cluster */
    abstract int run(ClusterAdmin admin, Map<String, Object> properties);

    @Override
    public Integer call() {
        Map<String, Object> properties = client.withUserProperties(client.connect());
        try (var admin = new ClusterAdmin(properties)) {
            return run(admin, properties);
        }
    }

    /** Returns the time for which a command waits until a link follows. */
    final Duration followLimit() {
        return Duration.ofMillis(Math.max(FOLLOW_MIN.toMillis(), client.timeoutMs()));
    }

    static StandbyStatus status(ClusterAdmin admin) {
        return admin.call(StandbyStatus.TYPE, new OperationType.Empty());
    }

    static List<String> reasons(List<StandbyStatus.Refusal> refusals) {
        return refusals.stream()
                .map(refusal -> Table.printable(refusal.reason()))
                .toList();
    }

    /** Returns sentences about a former primary. */
    static String describe(StandbyStatus.Peer peer) {
        String state = switch (peer.state()) {
            case StandbyStatus.Peer.FOLLOWS -> "follows it";
            case StandbyStatus.Peer.READ_ONLY ->
                "is read-only, and waits for 'millrace standby create --from HOST:PORT --rewind'";
            case StandbyStatus.Peer.STOPPED -> "has stopped copying";
            case StandbyStatus.Peer.PRIMARY -> "takes records too";
            default -> "does not follow yet";
        };
        return Table.printable(("The former primary " + peer.address() + ' ' + state + ". " + peer.problem()).strip());
    }

    static @Nullable Long orNull(long value) {
        return value == StandbyStatus.UNKNOWN ? null : value;
    }

    /** Returns sentences, or empty if all groups have their offsets. */
    static Optional<String> groupsBehind(StandbyStatus status) {
        return status.groupsBehind().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "These groups do not get the primary's offsets, and would repeat or skip records after a promotion: "
                                + Table.printable(String.join(", ", status.groupsBehind()))
                                + ". Stop their members in this cluster. If one has the name of a group of the other type, delete it here, or add it to --exclude-group.");
    }

    /** Returns a sentence, unless there are no patterns. */
    static Optional<String> ownGroups(List<String> patterns) {
        return Optional.of(patterns)
                .filter(_ -> !patterns.isEmpty())
                .map(_ -> "Each cluster has its own offsets for these groups: "
                        + Table.printable(String.join(", ", patterns)) + '.');
    }

    /** Returns a sentence. */
    static String possibleLoss(StandbyStatus status) {
        if (status.hasGivenUpRole()) {
            return "A forced promotion keeps all records of this cluster, but loses all that only "
                    + status.primaryAddress() + " has, such as those that it has taken as the primary.";
        }
        long atRisk = status.with(
                        status.topics().stream()
                                .filter(topic -> !topic.state().equals(StandbyStatus.STOPPED))
                                .toList(),
                        List.of())
                .atRisk();
        String records = atRisk == StandbyStatus.UNKNOWN
                ? "A forced promotion can lose the transactions that were open, and"
                : String.format(
                        Locale.ROOT,
                        "A forced promotion can lose %,d %s that the primary had at the last contact, and",
                        atRisk,
                        atRisk == 1 ? "record" : "records");
        if (status.lagMs() == StandbyStatus.UNKNOWN && status.state().equals(StandbyStatus.PROMOTING)) {
            return "The promotion has begun, so this cluster no longer measures what it can lose.";
        }
        if (status.lagMs() == StandbyStatus.UNKNOWN) {
            return status.topics().equals(status.stoppedTopics())
                            && status.state().equals(StandbyStatus.STARTING)
                    ? "The standby is starting, and does not know yet what a forced promotion can lose."
                    : "This cluster does not know up to which moment its copy is complete, as during the first copy. So a forced promotion may lose any record.";
        }
        if (status.problem().equals(StandbyStatus.LOST_HISTORY)
                || (!status.topics().isEmpty() && status.topics().equals(status.stoppedTopics()))) {
            return "All topics have stopped, so a forced promotion loses what the primary has taken since then, and the transactions that were open.";
        }
        boolean splitsTransactions = status.refusals().stream()
                .anyMatch(refusal -> refusal.reason().contains(StandbyStatus.Refusal.PARTIAL_OPTION));
        return records + " what was written in the last "
                + Amounts.duration(Math.ceilDiv(status.lagMs(), 1_000) * 1_000)
                + (status.stoppedTopics().isEmpty()
                        ? "."
                        : ", and all that the stopped topics have got since they stopped.")
                + (splitsTransactions
                        ? " A transaction that wrote to an incomplete topic would lack those records, but keep its other records and its offsets."
                        : "");
    }
}
