package io.millrace.cli.report;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.DiskRow;
import io.millrace.cli.output.Table;
import io.millrace.system.Amounts;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code millrace cluster disks}. */
@Command(name = "disks", header = "Show free disk space, and when it runs out.", description = """
        The forecast continues the trend of the last hour, including what other programs
        write to the volume. It does not foresee when retention starts to delete records.
        A broker has a trend one minute after its start.\
        """, footer = """
        Examples:
          millrace cluster disks
          millrace cluster disks --json\
        """)
public final class ClusterDisksCommand extends ReportCommand<DiskRow> {
    @Override
    ActivityReport<DiskRow> read(Admin admin) {
        return ActivityClient.read(admin, Subject.DISKS, "", DiskRow.class);
    }

    @Override
    Table table(List<DiskRow> rows) {
        var table = new Table("BROKER", "DIRECTORY", "LOGS", "FREE", "VOLUME", "GROWTH", "FORECAST");
        for (DiskRow row : rows) {
            table.row(
                    row.broker(),
                    row.directory(),
                    size(row.logBytes()),
                    size(row.usableBytes()),
                    size(row.totalBytes()),
                    row.observedSeconds() == 0 ? null : Amounts.byteRate(row.growthBytesPerSecond()),
                    forecast(row));
        }
        return table;
    }

    private static @Nullable String size(long bytes) {
        return bytes < 0 ? null : Amounts.bytes((double) bytes);
    }

    private static String forecast(DiskRow row) {
        if (!row.online() || row.full()) {
            return row.online() ? "full now" : "offline";
        }
        if (row.observedSeconds() == 0) {
            return "ask again in a minute";
        }
        return row.fullInSeconds() == ActivityRows.NONE
                ? "not filling up"
                : "full in " + Amounts.duration(row.fullInSeconds() * 1_000);
    }

    @Override
    String nothing() {
        return "No broker has described its disks.";
    }
}
