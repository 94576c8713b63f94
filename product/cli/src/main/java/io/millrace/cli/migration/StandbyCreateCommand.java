package io.millrace.cli.migration;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.AwaitLinkCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.CreateStandbyCall.Setting;
import io.millrace.api.standby.CreateStandbyCall.Settings;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.OffsetReader;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.migration.records.ClusterRegistry;
import io.millrace.migration.schemas.SchemaMirror;
import io.millrace.protocol.operation.OperationType;
import io.millrace.system.Amounts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace standby create}. */
@Command(name = "create", header = "Make this cluster the standby of a primary.", description = """
        Its brokers then copy topics and the offsets of groups, and the copied topics are read-only. Without --topic they also
        copy users, ACLs, quotas and dynamic configuration.

        First the brokers of both clusters try to reach each other, because the primary follows this cluster after a switch.

        The brokers keep the logins of this command for both clusters, so both must be those of super users. Run it again to
        change them. Options that you leave out then stay as they are.

        If this cluster has topics already, the command waits until the brokers have compared them with the primary's. It exits
        with 1 if they cannot copy one.\
        """, footer = """
        Examples:
          millrace standby create --from primary:9092 --from-config primary.properties
          millrace standby create --from primary:9092 --exclude-group 'reports.*'
          millrace standby create --from promoted:9092 --rewind\
        """)
final class StandbyCreateCommand extends StandbySubcommand {
    @Option(names = "--from", paramLabel = "HOST:PORT", required = true, description = "A broker of the primary.")
    String from = "";

    @Option(
            names = "--from-config",
            paramLabel = "FILE",
            description = "Properties file for Kafka's Java clients, with the login for the primary.")
    @Nullable
    Path fromConfig;

    @Mixin
    TopicOptions topics = new TopicOptions();

    @Mixin
    OwnGroupsOption groups = new OwnGroupsOption();

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            description =
                    "Copy deleted topics, purges and shorter retentions only after this time, such as 6h. Default: 1d.")
    @Nullable
    String keep;

    @Option(
            names = "--rewind",
            description =
                    "For a former primary: put aside the records that the promoted cluster lacks, and copy only the rest.")
    boolean rewinds;

    @Option(
            names = "--one-way",
            description =
                    "Do not try the link. If the primary cannot reach this cluster, only 'promote --force' works.")
    boolean isOneWay;

    @Mixin
    Confirmation confirmation = new Confirmation();

    private record Clusters(Primary own, Primary primary) {}

    @Override
    int run(ClusterAdmin admin, Map<String, Object> properties) {
        long keepMs = keepMs();
        List<Setting> omitted = omitted();
        topics.included.removeIf(String::isEmpty);
        topics.excluded.removeIf(String::isEmpty);
        Map<String, Object> ofPrimary =
                SourceClient.properties(from, fromConfig, "millrace-standby", client.timeoutMs());
        try (var primary = new ClusterAdmin(ofPrimary)) {
            Collection<Node> brokers = SourceClient.brokers(primary, from);
            Clusters clusters = compare(admin, primary);
            Primary own = clusters.own();
            Primary described = clusters.primary();
            if (!own.isStandby()) {
                takeFormerSelection(described, omitted);
            }
            var here = new LinkProof.End(
                    admin,
                    own.clusterId(),
                    PortableSettings.of(
                            properties,
                            AdminResponses.await(admin.describeCluster().nodes())));
            var there = new LinkProof.End(primary, described.clusterId(), PortableSettings.of(ofPrimary, brokers));
            Map<String, String> wayBack = isOneWay ? here.settings() : LinkProof.wayBack(here, there, this::warn);
            var link = new StandbyLink(
                    described.clusterId(),
                    there.settings(),
                    wayBack,
                    topics.included,
                    topics.excluded,
                    groups.patterns(own),
                    keepMs,
                    rewinds,
                    StandbyLink.Phase.FOLLOWING);
            StandbyStatus before = status(admin);
            StandbyLink next = withKeptPatterns(before, link, omitted);
            var effects = new LinkEffects(own, described, before, next.selection());
            new OwnNames(admin, own, before, link).requireGroupsKept(primary);
            OwnNames.writableTopics(effects).forEach(this::warn);
            OwnNames.uncopiedGroups(primary, link).ifPresent(this::warn);
            Optional<SchemaMirror> schemas = checkSchemas(admin, primary, own);
            RewindReport report = rewinds || confirmation.isDryRun()
                    ? RewindReport.of(new RewindPreview(own, described, effects), link, new OffsetReader(admin))
                    : RewindReport.NONE;
            report.show(err());
            report.uncopied().forEach(this::warn);
            if (!isConfirmed(confirmation, () -> change(next), "offsetsAhead", report.surplus())) {
                return report.uncopied().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
            }
            schemas.ifPresent(SchemaMirror::separateIds);
            Settings settings = admin.call(
                    CreateStandbyCall.TYPE, new CreateStandbyCall.Request(link, effects.idsToHold(), omitted));
            tellAddresses(primary, described, link.reversed(own.clusterId(), wayBack));
            PairedClients.introduce(admin, own.clusterId(), primary, link).forEach(this::warn);
            PairedClients.passwords(link, settings.included().isEmpty(), described.users())
                    .forEach(this::warn);
            StandbyStatus compared = own.topics().isEmpty() ? StandbyStatus.NO_STANDBY : awaitComparison(admin);
            return finish(link, describe(settings), new CopyReport(compared, next.selection()));
        }
    }

    private String change(StandbyLink next) {
        return "This makes this cluster the standby of " + from + ", for " + patterns(next.included(), next.excluded())
                + ". The copied topics become read-only"
                + (rewinds ? ", and the records that the primary lacks are put aside." : ".");
    }

    /** Only the brokers can tell whether a topic that this cluster has already becomes a copy, because they first end its transactions. */
    private StandbyStatus awaitComparison(ClusterAdmin admin) {
        var _ = admin.find(AwaitLinkCall.TYPE, new OperationType.Empty());
        return new StandbyWatch(() -> status(admin), this::printStatus).awaitComparison(followLimit());
    }

    private int finish(StandbyLink link, String description, CopyReport copies) {
        printResult(
                "This cluster is now the standby of " + link.primaryAddress() + ". " + description
                        + " 'millrace standby status' shows its progress." + copies.text(),
                "primaryId",
                link.primaryId(),
                "primaryAddress",
                link.primaryAddress(),
                "standbyAddress",
                PairedClients.addresses(link.own()),
                "stoppedTopics",
                copies.stoppedNames());
        return copies.stoppedNames().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Describes each cluster as the other one sees it, and refuses a primary that this cluster must not follow. */
    private Clusters compare(ClusterAdmin admin, ClusterAdmin primary) {
        String primaryId = AdminResponses.await(primary.describeCluster().clusterId());
        Primary own = admin.call(DescribePrimaryCall.TYPE, new DescribePrimaryCall.Request(true, primaryId, true));
        Primary other = primary.find(
                        DescribePrimaryCall.TYPE, new DescribePrimaryCall.Request(true, own.clusterId(), true))
                .orElseThrow(() -> CliException.failed(from
                        + " is Apache Kafka, or an older Millrace. Copy it with 'millrace migrate --from HOST:PORT'."));
        topics.selection().select(other.topics().keySet());
        requireDirection(own, other);
        if (!other.standbyOf().isEmpty() && !other.standbyOf().equals(own.clusterId())) {
            requireNotReplaced(status(primary));
        }
        own.refusalToFollow(other).ifPresent(reason -> {
            throw CliException.failed("This cluster cannot follow " + from + ". " + reason);
        });
        return new Clusters(own, other);
    }

    /** Refuses a primary that has other schemas under this cluster's ids. Returns empty if a running link compares them already. */
    private Optional<SchemaMirror> checkSchemas(ClusterAdmin admin, ClusterAdmin primary, Primary own) {
        if (own.isStandby()) {
            return Optional.empty();
        }
        var schemas = new SchemaMirror(new ClusterRegistry(primary), new ClusterRegistry(admin), this::warn);
        // Brokers of version 1.2 would take a version that a rewind replaces for a conflict.
        if (own.standing().isPresent() || !rewinds) {
            schemas.check();
        }
        return Optional.of(schemas);
    }

    /** A promoted cluster watches its former primary, which may have returned at another address. */
    private static void tellAddresses(ClusterAdmin primary, Primary described, StandbyLink wayBack) {
        described
                .standing()
                .filter(standing -> standing.formerSelection().isPresent())
                .ifPresent(standing -> primary.call(
                        AnnounceRoleCall.TYPE,
                        new AnnounceRoleCall.Request(wayBack, standing.epoch(), List.of(), false)));
    }

    /** Omitted options come from the promoted cluster, because a former primary has no link yet, or one from before the last switch. */
    private void takeFormerSelection(Primary promoted, List<Setting> omitted) {
        promoted.standing()
                .flatMap(DescribePrimaryCall.Standing::formerSelection)
                .ifPresent(former -> {
                    topics.included.addAll(omitted.contains(Setting.INCLUDED) ? former.included() : List.of());
                    topics.excluded.addAll(omitted.contains(Setting.EXCLUDED) ? former.excluded() : List.of());
                    groups.given.addAll(
                            groups.given.isEmpty() ? former.excludedGroups().orElse(List.of()) : List.of());
                    omitted.removeAll(List.of(Setting.INCLUDED, Setting.EXCLUDED));
                });
    }

    private List<Setting> omitted() {
        List<Setting> omitted = new ArrayList<>();
        if (topics.included.isEmpty()) {
            omitted.add(Setting.INCLUDED);
        }
        if (topics.excluded.isEmpty()) {
            omitted.add(Setting.EXCLUDED);
        }
        if (keep == null) {
            omitted.add(Setting.KEEP);
        }
        return omitted;
    }

    private static String describe(Settings settings) {
        return "It copies " + patterns(settings.included(), settings.excluded())
                + ", and delays deletions by " + Amounts.duration(settings.keepMs()) + '.'
                + ownGroups(settings.excludedGroups()).map(text -> ' ' + text).orElse("");
    }

    private static String patterns(List<String> included, List<String> excluded) {
        return (included.isEmpty() ? "all topics" : String.join(", ", included))
                + (excluded.isEmpty() ? "" : " but " + String.join(", ", excluded));
    }

    /** A cluster that another one has replaced gets no records, although its standby would look healthy. */
    private void requireNotReplaced(StandbyStatus ofPrimary) {
        if (ofPrimary.hasGivenUpRole()) {
            throw CliException.failed(
                    from + " takes no records, because it has given its role to the cluster that was at "
                            + ofPrimary.primaryAddress()
                            + ". Follow that cluster instead. If that cluster is gone, first run 'millrace standby promote --force' on "
                            + from + '.');
        }
    }

    private void requireDirection(Primary own, Primary other) {
        // During a planned switch each names the other, and this command cancels the switch.
        if (other.standbyOf().equals(own.clusterId()) && !own.standbyOf().equals(other.clusterId())) {
            throw CliException.failed(
                    from
                            + (other.isStandby()
                                    ? " is the standby of this cluster. To exchange the roles, run 'millrace standby promote' there."
                                    : " is the former primary of this cluster. To make it the standby, run 'millrace standby create --from HOST:PORT --rewind' there, with the address of this cluster."));
        }
        if (own.standbyOf().isEmpty() && promotedFrom(other, own).findAny().isEmpty()) {
            OwnNames.names(promotedFrom(own, other)).ifPresent(names -> {
                throw CliException.failed("This cluster was promoted in the place of " + from
                        + ". If clients use that one, as after a test with --detach, delete these topics here and run the command again: "
                        + names
                        + ". To keep the records of a deleted one, run 'millrace topic undelete TOPIC --as NAME'."
                        + " If clients use this cluster, run this command there, which makes that one the standby.");
            });
        }
    }

    /** Returns the names of the promoted topics. After promotions in both directions, the later one has the higher leader epochs. */
    private Stream<String> promotedFrom(Primary promoted, Primary former) {
        return promoted.topics().entrySet().stream()
                .filter(each -> {
                    Source before = former.topics().get(each.getKey());
                    return before != null
                            && topics.selection().includes(each.getKey())
                            && each.getValue().promotedFrom().equals(before.id())
                            && each.getValue().leaderEpoch() > before.leaderEpoch();
                })
                .map(Map.Entry::getKey);
    }

    private long keepMs() {
        String time = Objects.requireNonNullElse(keep, "1d");
        if (!time.matches("\\d{1,6}[smhd]")) {
            throw CliException.usage("--keep needs a number with one of the units s, m, h and d, such as 6h.");
        }
        return Duration.parse((time.endsWith("d") ? "P" : "PT") + time).toMillis();
    }

    /** @param link with the patterns of the command, which replace those of a present link unless they are omitted */
    private static StandbyLink withKeptPatterns(StandbyStatus status, StandbyLink link, List<Setting> omitted) {
        boolean hasLink = !status.state().equals(StandbyStatus.NONE);
        return link.withPatterns(
                hasLink && omitted.contains(Setting.INCLUDED)
                        ? status.selection().included()
                        : link.included(),
                hasLink && omitted.contains(Setting.EXCLUDED)
                        ? status.selection().excluded()
                        : link.excluded());
    }
}
