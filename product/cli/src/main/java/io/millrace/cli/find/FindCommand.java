package io.millrace.cli.find;

import com.google.common.util.concurrent.Uninterruptibles;
import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.ProgressLine;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace find}. */
@Command(
        name = "find",
        header = "Find records in many topics, and print them as one timeline.",
        description =
                "The brokers search the committed records of all partitions. Each match shows which groups have passed it, and its dead letters.",
        footer = """
            All conditions have to match. A second search by --key or --trace skips
            most of the records that the first one has read.

            The exit code is 4 if everything was searched, and nothing matches. It is 1
            if something could not be searched within --timeout, or if more than 1000
            records match and --limit is not given.

            Examples:
              millrace find 4711 --topic 'shop.*' --from 2d
              millrace find --trace 4bf92f3577b34da6a3ce929d0e0e4736
              millrace find --key user-2 --topic users --latest
              millrace find --key 4711 --where 'value.total > 100' --json\
            """)
public final class FindCommand extends AdminCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "TEXT",
            description = "Text in the key, the value or a header, in any case, also in Avro and Protobuf.")
    String text = "";

    @Option(names = "--key", paramLabel = "KEY", description = "The whole key.")
    @Nullable
    String key;

    @Option(names = "--trace", paramLabel = "ID", description = "The trace id in the header traceparent.")
    @Nullable
    String trace;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "A header. May be repeated.")
    List<String> headers = List.of();

    @Option(
            names = "--where",
            paramLabel = "CEL",
            description = "A condition as for consume, such as 'value.id == 4711'.")
    @Nullable
    String where;

    @Option(
            names = {"-t", "--topic"},
            split = ",",
            paramLabel = "TOPIC",
            description =
                    "A name, in which * stands for any text. May be repeated. Default: all topics that you may read.")
    List<String> topics = List.of();

    @Option(
            names = {"-f", "--from"},
            paramLabel = "TIME",
            description = "Only records of this age or time and newer, such as 2d or 2026-01-31.")
    @Nullable
    String from;

    @Option(names = "--to", paramLabel = "TIME", description = "Only records before this age or time.")
    @Nullable
    String to;

    @Option(names = "--latest", description = "Only the last record of --key in each topic, also if it is a tombstone.")
    boolean latest;

    @Option(
            names = {"-n", "--limit"},
            paramLabel = "N",
            description = "Only the newest N matches. At most 1000.")
    @Nullable
    Integer limit;

    @Option(names = "--headers", description = "In text: print the headers.")
    boolean printsHeaders;

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Override
    protected void run(Admin admin) {
        var request = new FindCall.Request(query(), "", client.timeoutMs());
        var progress = new ProgressLine(err(), Terminal.isStderrTerminal());
        try (RegistryConnection connection = registry.open(client)) {
            var printer = new TimelinePrinter(
                    new RecordDecoding(new SchemaCache(connection.client()), Decoding.AUTO, Decoding.AUTO),
                    printsHeaders);
            while (!out().checkError()) {
                FindCall.Page page = step(admin, request, progress);
                page.entries().forEach(entry -> print(entry, printer));
                if (page.isLast()) {
                    finish(page);
                    return;
                }
                progress.update(() -> progressOf(page.summary()));
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(page.waitMs()));
                request = request.after(page);
            }
        }
    }

    private FindQuery query() {
        return new FindQuery(
                text,
                condition("--key", key),
                condition("--trace", trace),
                headers,
                condition("--where", where),
                topics,
                Optional.ofNullable(from).map(time -> PointOption.parseTime("--from", time)),
                Optional.ofNullable(to).map(time -> PointOption.parseTime("--to", time)),
                latest,
                Objects.requireNonNullElse(limit, FindQuery.LIMIT_MAX));
    }

    /** An empty variable in a script must not widen the search. */
    private static String condition(String option, @Nullable String value) {
        if ("".equals(value)) {
            throw CliException.usage(option + " is empty. Give it a value, or leave it out.");
        }
        return Objects.requireNonNullElse(value, "");
    }

    private static FindCall.Page step(Admin admin, FindCall.Request request, ProgressLine progress) {
        try {
            FindCall.Page page = operations(admin).call(FindCall.TYPE, request);
            if (page.isLast() || !page.entries().isEmpty()) {
                progress.erase();
            }
            return page;
        } catch (InvalidRequestException e) {
            throw CliException.usage(String.valueOf(e.getMessage()), e);
        } catch (UnknownTopicOrPartitionException e) {
            throw new CliException(ExitCode.NOT_FOUND, String.valueOf(e.getMessage()), e);
        }
    }

    private void print(TimelineEntry entry, TimelinePrinter printer) {
        if (json) {
            JsonText.write(Terminal.forRecords(out()), generator -> printer.writeJson(entry, generator));
        } else {
            print(printer.text(entry));
        }
    }

    private static String progressOf(FindCall.Summary summary) {
        return "Searched " + summary.searchedPartitions() + " of " + summary.partitions() + " partitions, read "
                + Amounts.bytes((double) summary.readBytes()) + ", found " + summary.matches();
    }

    private void finish(FindCall.Page last) {
        FindCall.Summary summary = last.summary();
        out().flush();
        summary.notes().forEach(this::warn);
        summary.gaps().forEach(this::warn);
        String extent = count(summary.topics(), "topic") + (topics.isEmpty() ? " that you may read" : "") + " (read "
                + Amounts.bytes((double) summary.readBytes())
                + (summary.skippedBytes() > 0 ? ", skipped " + Amounts.bytes((double) summary.skippedBytes()) : "")
                + ").";
        if (!last.isComplete()) {
            throw CliException.failed("The search is incomplete. It has found " + count(summary.matches(), "record")
                    + " in the rest of " + extent);
        }
        if (summary.matches() == 0) {
            throw new CliException(ExitCode.NOT_FOUND, "Not found in " + extent);
        }
        String found = "Found " + count(summary.matches(), "record") + " in " + extent;
        String shown = " Only the newest " + (summary.matches() - summary.omitted()) + " are shown.";
        if (summary.omitted() > 0 && limit == null) {
            throw CliException.failed(found + shown + " Narrow the search with --topic, --from and --to.");
        }
        printStatus(found + (summary.omitted() > 0 ? shown : ""));
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
