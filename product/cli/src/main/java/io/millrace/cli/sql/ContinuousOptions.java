package io.millrace.cli.sql;

import io.millrace.cli.command.CliException;
import io.millrace.insight.lag.StartPoint;
import io.millrace.sql.Query;
import io.millrace.sql.continuous.Pipeline;
import io.millrace.sql.continuous.WindowRules;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options that make a query continuous. */
final class ContinuousOptions {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,6})([smhd])");

    @Option(
            names = "--into",
            paramLabel = "TOPIC",
            description = "Follow the topic until Ctrl-C, and write each row to this one, exactly once.")
    @Nullable
    String into;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "With --into: the consumer group that stores the progress.")
    String group = "";

    @Option(
            names = "--window",
            paramLabel = "TIME",
            description = "With --into: run the query on each period of this length, such as 1m.")
    @Nullable
    String window;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description = "How long a window waits for records that are out of order. Default: ${DEFAULT-VALUE}.")
    String grace = "10s";

    @Option(
            names = "--idle",
            paramLabel = "TIME",
            description = "How long a window waits for a partition without new records. Default: ${DEFAULT-VALUE}.")
    String idle = "10s";

    @Option(
            names = "--dead-letters",
            paramLabel = "TOPIC",
            description =
                    "With --into: write late and failing records to this topic, with the reason, and continue. Default for late records: dlq.GROUP.")
    @Nullable
    String deadLetters;

    @Option(
            names = "--check",
            description =
                    "With --into: check the query, its topics, its group and your permissions, and write nothing.")
    boolean check;

    @Option(
            names = "--submit",
            description = "With --into: let the workers of 'millrace connect' keep the query running.")
    boolean submit;

    @Option(
            names = "--workers",
            paramLabel = "GROUP",
            description = "With --submit: the group of workers, if there are several.")
    @Nullable
    String workers;

    void validate(ParseResult given) {
        if (submit) {
            refuse(
                    given,
                    "cannot be combined with --submit, because the worker decides it.",
                    "--check",
                    "--memory",
                    "--temp-dir",
                    "--registry",
                    "--files-in",
                    "--no-files");
        } else {
            refuse(given, "requires --submit.", "--workers");
        }
        if (into == null) {
            refuse(given, "requires --into TOPIC.", "--group", "--window", "--dead-letters", "--check", "--submit");
        } else if (group.isBlank()) {
            throw CliException.usage("--into requires --group GROUP, which stores how far the query has read.");
        } else {
            refuse(
                    given,
                    "cannot be combined with --into, which writes to a topic until Ctrl-C.",
                    "--to",
                    "--watch",
                    "--output",
                    "--format",
                    "--json",
                    "--allow-formulas");
        }
        if (window == null) {
            refuse(given, "requires --window.", "--grace", "--idle");
        }
    }

    private static void refuse(ParseResult given, String reason, String... options) {
        for (String option : options) {
            if (given.hasMatchedOption(option)) {
                throw CliException.usage(option + ' ' + reason);
            }
        }
    }

    /** @throws CliException unless the query reads exactly one other topic */
    Pipeline pipeline(Query query, StartPoint from) {
        if (query.tables().size() != 1 || query.tables().getFirst().latest()) {
            throw CliException.usage(
                    "A query with --into reads exactly one topic, and not its latest records. Write other topics to files"
                            + " with --output and join those, or use Flink or Kafka Streams.");
        }
        String input = query.topics().getFirst();
        if (input.equals(into)) {
            throw CliException.usage(
                    "The query would read its own output for ever. Give --into another topic than '" + input + "'.");
        }
        WindowRules rules = null;
        if (window != null) {
            long sizeMs = millis("--window", window, 1);
            long firstStartMs = from instanceof StartPoint.Time(long ms) ? Math.max(0, ms - ms % sizeMs) : 0;
            rules = new WindowRules(sizeMs, millis("--grace", grace, 0), millis("--idle", idle, 1), firstStartMs);
        }
        var pipeline = new Pipeline(input, Objects.requireNonNull(into), group, query.text(), rules, deadLetters);
        String letters = pipeline.letterTopic();
        if (input.equals(letters) || pipeline.output().equals(letters)) {
            throw CliException.usage("--dead-letters needs a topic of its own, but '" + letters
                    + "' is the input or the output of the query. Name another one.");
        }
        return pipeline;
    }

    private static long millis(String option, String text, int min) {
        Matcher time = DURATION.matcher(text);
        if (!time.matches() || Integer.parseInt(time.group(1)) < min) {
            throw CliException.usage(option + " must be a time of at least " + min
                    + "s, such as 30s, 5m, 1h or 1d, but it is '" + text + "'.");
        }
        return Duration.parse((time.group(2).equals("d") ? "P" : "PT") + text).toMillis();
    }
}
