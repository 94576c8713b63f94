package io.millrace.cli.log;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.storage.inspect.LogInspection.CheckOptions;
import io.millrace.storage.inspect.LogInspection.Extent;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace log verify}. */
@Command(name = "verify", header = "Check log files for damage.", description = """
    Checks the CRC of each batch, the order of offsets and leader epochs, all indexes,
    snapshots and checkpoints. The files are only read, so the broker may be running.\
    """, footer = """
        Examples:
          millrace log verify data
          millrace log verify data/topics/orders-0 --records

        Exit codes:
          0  no damage found
          1  damage found, one line for each finding\
        """)
final class LogVerifyCommand extends LogFileCommand {
    @Option(
            names = "--compacted",
            description = {"Accept missing offsets everywhere. Needed only for logs that another program has compacted."
            })
    boolean compacted;

    @Override
    int run(LogInspection inspection) throws IOException {
        if (inspection.isFile()) {
            throw CliException.usage(
                    "'" + path + "' is a file, and files are checked against each other. Use its directory.");
        }
        Extent extent = inspection.verify(
                new CheckOptions(compacted, records),
                finding -> print((json ? LogItemJson.of(finding) : LogItemText.of(finding)) + '\n'));
        printResult(
                summary(extent),
                "logs",
                extent.logs(),
                "segments",
                extent.segments(),
                "batches",
                extent.batches(),
                "bytes",
                extent.bytes(),
                "findings",
                extent.findings());
        return extent.findings() == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static String summary(Extent extent) {
        return String.format(
                Locale.ROOT,
                "%,d logs, %,d segments, %,d batches, %,d bytes: %s",
                extent.logs(),
                extent.segments(),
                extent.batches(),
                extent.bytes(),
                extent.findings() == 0
                        ? "no damage found"
                        : String.format(Locale.ROOT, "%,d findings", extent.findings()));
    }
}
