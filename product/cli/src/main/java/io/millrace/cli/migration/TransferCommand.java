package io.millrace.cli.migration;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.records.ClusterLogs;
import java.util.LinkedHashMap;

/** Prints the messages and the report of a migration, backup or restore. */
abstract class TransferCommand extends ResultCommand implements TransferListener {
    @Override
    public final void progress(String status) {
        printStatus(status);
    }

    @Override
    public final void warning(String warning) {
        warn(warning);
    }

    static ClusterLogs connect(ClientOptions client) {
        return new ClusterLogs(client.withUserProperties(client.connect()));
    }

    /** Returns the exit code. */
    final int printReport(TransferReport report) {
        printTextOrJson(String.join("\n", report.lines()) + '\n', new LinkedHashMap<>(report.fields()));
        return report.hasFailed() ? ExitCode.FAILED : ExitCode.DONE;
    }
}
