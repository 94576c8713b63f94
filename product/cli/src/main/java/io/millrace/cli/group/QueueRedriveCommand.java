package io.millrace.cli.group;

import io.millrace.api.queues.GroupRedrive;
import io.millrace.api.queues.RedriveCounts;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.record.PointOption;
import io.millrace.insight.lag.StartPoint;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace queue redrive}. */
@Command(name = "redrive", header = "Give dead letters back to the group that failed.", description = """
    The group gets the original records again, with all their attempts. Other groups
    get nothing. Each letter counts once, so the command is safe to repeat.\
    """, footer = """
    Examples:
      millrace queue redrive workers --dry-run
      millrace queue redrive workers --topic orders\
    """)
final class QueueRedriveCommand extends AdminCommand {
    @Parameters(paramLabel = "GROUP", description = "Id of the share group.")
    String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the records of this topic. Default: all.")
    @Nullable
    String topic;

    @Option(
            names = "--copied-since",
            paramLabel = "TIME",
            description =
                    "For the first redrive after a migration, restore or promotion: the time of the last redrive in the source."
                            + " Older copied letters count as handled. 'beginning' gives all of them back, and 'end' none.")
    @Nullable
    String copiedSince;

    @Option(names = "--dry-run", description = "Only count the records.")
    boolean dryRun;

    private static long sinceMs(String text) {
        return switch (PointOption.parse("--copied-since", text)) {
            case StartPoint.Beginning _ -> Long.MIN_VALUE;
            case StartPoint.End _ -> Long.MAX_VALUE;
            default -> PointOption.parseTime("--copied-since", text);
        };
    }

    @Override
    protected void run(Admin admin) {
        if (topic != null) {
            describeTopic(admin, topic);
        }
        GroupRedrive.Result result = new GroupRedrive(
                        operations(admin),
                        group,
                        name -> topic == null || name.equals(topic),
                        Optional.ofNullable(copiedSince).map(QueueRedriveCommand::sinceMs),
                        dryRun)
                .run();
        RedriveCounts counts = result.counts();
        printResult(
                (dryRun ? "Nothing has changed. Without --dry-run, this gives " : "Gave ") + counts.returned()
                        + (counts.returned() == 1 ? " record" : " records") + " back to group " + group + '.'
                        + (counts.skipped() > 0 ? " Letters that were handled before: " + counts.skipped() + '.' : "")
                        + (counts.deleted() > 0 ? " Letters whose record is deleted: " + counts.deleted() + '.' : ""),
                "group",
                group,
                "returned",
                counts.returned(),
                "skipped",
                counts.skipped(),
                "deleted",
                counts.deleted(),
                "expired",
                result.expired(),
                "remaining",
                counts.remaining(),
                "applied",
                !dryRun);
        result.problems().forEach(this::warn);
        if (counts.remaining() > 0) {
            throw CliException.failed("Letters that remain: " + counts.remaining() + ". Run the command again later.");
        }
    }
}
