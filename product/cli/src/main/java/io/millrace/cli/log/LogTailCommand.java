package io.millrace.cli.log;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.decode.DecodeMode;
import io.millrace.storage.inspect.LogFollower;
import io.millrace.storage.inspect.LogInspection;
import io.millrace.storage.inspect.LogItem;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace log tail}. */
@Command(name = "tail", header = "Show the last batches in the files of a partition.", description = """
        Reads one replica from its directory, including records that are not committed yet.
        To follow a topic through a broker, use 'millrace consume TOPIC --from -10'.\
        """, footer = """
        Examples:
          millrace log tail data/topics/orders-0 --records
          millrace log tail data/topics/__consumer_offsets-12 --records --follow\
        """)
final class LogTailCommand extends LogFileCommand {
    private static final long POLL_MS = 200;

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Number of batches. Default: 10.")
    int count = 10;

    @Option(
            names = {"-f", "--follow"},
            description = "Go on to show new batches, until Ctrl-C.")
    boolean follow;

    @Override
    int run(LogInspection inspection) throws IOException {
        if (count < 0) {
            throw CliException.usage("--count must not be negative, but it is " + count + '.');
        }
        LogFollower log = inspection
                .follower(records, this::show)
                .orElseThrow(() -> CliException.usage(
                        "'" + path + "' is not one partition. Use a directory such as data/topics/orders-0."));
        log.skipAllBut(count);
        log.reportNew();
        var stopped = new CountDownLatch(1);
        try (var signal = new StopSignal(ClientOptions.STOP_TIMEOUT)) {
            signal.onSignal(stopped::countDown);
            while (follow && !out().checkError() && !stopped.await(POLL_MS, TimeUnit.MILLISECONDS)) {
                log.reportNew();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.DONE;
    }

    private void show(LogItem item) {
        String directory = String.valueOf(path.toAbsolutePath().normalize().getFileName());
        printItem(item, DecodeMode.AUTO, directory);
    }
}
