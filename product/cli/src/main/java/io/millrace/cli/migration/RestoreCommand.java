package io.millrace.cli.migration;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.insight.change.SettingUnits;
import io.millrace.migration.backup.RestoreRun;
import io.millrace.migration.restore.ListedPoint;
import io.millrace.migration.restore.PointOptions;
import io.millrace.migration.restore.PointRestore;
import io.millrace.migration.restore.PointSurvey;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Amounts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace restore}. */
@Command(
        name = "restore",
        header = "Copy a backup, or a restore point in an object store, into a running cluster.",
        description = """
        Restores topics, records with their offsets and timestamps, the offsets of groups, and schemas with their ids.
        Without --topic it also restores ACLs, quotas and dynamic configuration. It leaves out topics that have other records,
        and continues where it stopped when you run it again. Connectors and submitted queries are restored stopped.

        A URL is the remote.storage.url of the lost cluster. The target must be a new cluster with the same URL, which no
        producer has used yet. Tiered segments are copied too. Credentials come from the usual AWS sources.\
        """,
        footer = OmissionOption.HELP + """
        Examples:
          millrace restore backups/
          millrace restore orders.backup --topic orders --verify
          millrace restore s3://bucket/prefix --list
          millrace restore s3://bucket/prefix\
        """)
public final class RestoreCommand extends TransferCommand {
    private static final Pattern URL = Pattern.compile("[a-zA-Z][a-zA-Z0-9]+://.*");

    @Parameters(
            paramLabel = "PATH",
            description =
                    "A backup file; a directory, whose latest backup is used; s3://BUCKET/PREFIX or file:///DIRECTORY.")
    String source = "";

    @Mixin
    TopicOptions topics = new TopicOptions();

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description =
                    "Topic configuration that replaces the saved one. retention.ms=-1 keeps records that have expired since the backup.")
    Map<String, String> config = new LinkedHashMap<>();

    @Option(
            names = "--allow-expired",
            description =
                    "Restore although retention deletes all records, or some of a backup that is older than two days.")
    boolean allowExpired;

    @Mixin
    TargetOptions options = new TargetOptions();

    @Mixin
    OmissionOption omissions = new OmissionOption();

    @Mixin
    BucketOptions bucket = new BucketOptions();

    @Mixin
    ClientOptions client = new ClientOptions();

    @Override
    public Integer call() {
        config = SettingUnits.resolve(config);
        if (URL.matcher(source).matches()) {
            return bucket.list ? listPoints() : restorePoint();
        }
        if (bucket.isAnySet()) {
            throw CliException.usage(
                    "--list, --cluster, --point, --in-place, --endpoint, --region and --path-style need a URL such as s3://bucket/prefix or"
                            + " file:///mnt/archive, not " + source + '.');
        }
        var restore = new RestoreRun(Path.of(source), this);
        try (var target = connect(client)) {
            return printReport(restore.restore(
                    target, topics.selection(), config, options.settings(), omissions.allowed, allowExpired));
        }
    }

    private int restorePoint() {
        var choices = new PointOptions(
                bucket.store(source),
                bucket.cluster(),
                Optional.ofNullable(bucket.point),
                topics.selection(),
                config,
                omissions.allowed,
                allowExpired,
                bucket.inPlace);
        try (var target = connect(client)) {
            return printReport(new PointRestore(target, choices, this).run(options.settings(), Amounts::duration));
        }
    }

    private int listPoints() {
        Optional<Uuid> cluster = bucket.cluster();
        List<PointSurvey.Result> points;
        try (ObjectStore store = bucket.store(source).open()) {
            points = new PointSurvey(store, this)
                    .check(ListedPoint.in(store).stream()
                            .filter(point ->
                                    cluster.map(point.clusterId()::equals).orElse(true))
                            .filter(point -> bucket.point == null || bucket.point == point.number())
                            .toList());
        }
        if (json) {
            printJson(JsonText.object(
                    "points", points.stream().map(RestoreCommand::fields).toList()));
        } else if (points.isEmpty()) {
            print(source + " has no restore point" + (bucket.point == null ? "s" : " " + bucket.point) + ".\n");
        } else {
            var table = new Table("CLUSTER", "POINT", "TIME", "AGE", "TOPICS", "STATE", "RESTORED-FROM");
            points.forEach(point -> addRow(table, point));
            print(table.text());
            points.stream()
                    .flatMap(point -> point.loss().stream())
                    .distinct()
                    .forEach(loss -> print('\n' + Table.printable(loss) + '\n'));
        }
        return ExitCode.DONE;
    }

    private static String state(PointSurvey.Result result) {
        if (result.complete()) {
            return result.checked() ? "complete" : "unchecked";
        }
        return result.point().summary().isPresent() ? "incomplete" : "damaged";
    }

    private static void addRow(Table table, PointSurvey.Result result) {
        ListedPoint point = result.point();
        Optional<PointSummary> summary = point.summary();
        table.row(
                point.clusterId(),
                point.number(),
                summary.map(each -> Amounts.time(each.timeMs())).orElse(null),
                summary.map(each -> Amounts.duration(Math.max(0, System.currentTimeMillis() - each.timeMs())))
                        .orElse(null),
                summary.map(PointSummary::topics).orElse(null),
                state(result),
                origin(point));
    }

    private static Map<String, @Nullable Object> fields(PointSurvey.Result result) {
        ListedPoint point = result.point();
        Optional<PointSummary> summary = point.summary();
        return JsonText.object(
                "cluster",
                point.clusterId().toString(),
                "point",
                point.number(),
                "timeMs",
                summary.map(PointSummary::timeMs).orElse(null),
                "topics",
                summary.map(PointSummary::topics).orElse(null),
                "complete",
                result.complete(),
                "damaged",
                summary.isEmpty(),
                "restoredFrom",
                origin(point),
                "checked",
                result.checked(),
                "loss",
                result.loss().orElse(null));
    }

    private static @Nullable String origin(ListedPoint point) {
        return point.summary()
                .flatMap(PointSummary::origin)
                .map(origin -> origin.clusterId().toString())
                .orElse(null);
    }
}
