package io.millrace.cli.log;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.decode.DecodeMode;
import io.millrace.storage.inspect.LogDump;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.storage.inspect.LogItem;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace log dump}. */
@Command(name = "dump", header = "Show the contents of log files.", description = """
    Shows batches, index entries, producers, leader epochs and topic ids. The files are
    only read, so the broker may be running.

    With --records it shows the records, too. Those of __consumer_offsets,
    __transaction_state and __millrace_schemas, and transaction markers, are decoded.\
    """, footer = """
        Examples:
          millrace log dump data --json
          millrace log dump data/topics/orders-0 --records --from 100 --to 120
          millrace log dump data/topics/__consumer_offsets-12 --records
          millrace log dump 00000000000000000000.log --records --decode transactions\
        """)
final class LogDumpCommand extends LogFileCommand {
    @Option(names = "--from", paramLabel = "OFFSET", description = "Skip batches that end before this offset.")
    long from;

    @Option(names = "--to", paramLabel = "OFFSET", description = "Skip batches that begin after this offset.")
    long to = Long.MAX_VALUE;

    @Option(
            names = "--decode",
            paramLabel = "FORMAT",
            description = {
                "Format of the records: offsets (as in __consumer_offsets), transactions (as in __transaction_state),"
                        + " schemas (as in __millrace_schemas), none,",
                "or auto, which depends on the directory's name. Default: auto."
            })
    DecodeMode decodeMode = DecodeMode.AUTO;

    /** Name of the directory of the file that is being shown. */
    private String directory = "";

    @Override
    int run(LogInspection inspection) throws IOException {
        inspection.dump(new LogDump.Selection(records, from, to), item -> {
            if (item instanceof LogItem.File(Path file, long _)) {
                Path parent = file.getParent();
                directory = parent == null ? "" : String.valueOf(parent.getFileName());
            }
            printItem(item, decodeMode, directory);
        });
        out().flush();
        return ExitCode.DONE;
    }
}
