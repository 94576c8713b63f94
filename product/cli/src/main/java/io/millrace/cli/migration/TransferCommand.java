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
        err().println(status);
        err().flush();
    }

    @Override
    public final void warning(String warning) {
        progress("millrace: " + warning);
    }

    static ClusterLogs connect(ClientOptions client) {
        return new ClusterLogs(client.withUserProperties(client.connect()));
    }

    /** Returns the exit code. */
    final int printReport(TransferReport report) {
        if (json) {
            printJson(new LinkedHashMap<>(report.fields()));
        } else {
            print(String.join("\n", report.lines()) + '\n');
        }
        return report.hasFailed() ? ExitCode.FAILED : ExitCode.DONE;
    }
}
