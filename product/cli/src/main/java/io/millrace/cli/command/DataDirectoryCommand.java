package io.millrace.cli.command;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** A command that reads or changes the files of a broker. The broker need not run. */
public abstract class DataDirectoryCommand extends ResultCommand {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            order = SHARED_OPTION,
            description = "Data directory of the broker; the first, if it has several. Default: ${DEFAULT-VALUE}.")
    Path data = Path.of("data");

    protected final Path metaDirectory() {
        return data.resolve("meta");
    }
}
