package io.millrace.cli.record;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.print.DecodedTextFormatter;
import io.millrace.cli.print.JsonFormatter;
import io.millrace.cli.print.RecordFormatter;
import io.millrace.cli.print.TemplateFormatter;
import io.millrace.cli.print.TextFormatter;
import io.millrace.cli.print.UncommittedMarks;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.cli.registry.DecodeOptions;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.cli.schema.LocalSchemaOptions;
import io.millrace.formats.registry.RecordPart;
import io.millrace.insight.lag.StartPoint;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace consume}. */
@Command(
        name = "consume",
        header = "Print the committed records of topics, one per line.",
        description = "Waits for new records until Ctrl-C, unless --count, --to or --until-end is given.",
        footer = """
            --from takes:
              beginning, end
              42                     this offset in each partition
              -10                    the last 10 records of each partition
              90s, 15m, 2h, 7d       records of this age and newer
              2026-01-31             records since a date or time, such as
                                     2026-01-31T12:00:00Z or @1769860800000
            In a group, it applies to partitions that the group has not read before.

            --to takes the same values. It includes an offset, and excludes a time.
            Times select by the timestamp of each record, also if those are out of order.

            --where takes an expression in CEL over key, value, keyText, valueText, headers, time,
            partition and offset. The fields of a value are value.NAME: in JSON, and with
            a schema in Avro and Protobuf, also without --decode.

            A template for --format can contain:
              %k %v       key, value           %t %p %o   topic, partition, offset
              %K %V       their sizes          %d %T      time as text, in ms
              %h %h{ID}   all headers, one     \\t \\n %%   tab, newline, percent sign

            Examples:
              millrace consume orders
              millrace consume orders --from end --keys --metadata
              millrace consume orders --from 15m --until-end --json | jq .value
              millrace consume orders --from 1d --until-end --contains 4711
              millrace consume orders --from 2d --to 1h --where 'value.id == 4711'
              millrace consume orders --decode --keys --key-decoder int64
              millrace consume orders --format '%d %k: %v'
              millrace consume orders --group billing
              millrace consume --include 'orders-.*' --metadata
              millrace consume orders --schema-file order.proto --message shop.Order
              millrace consume orders --share workers --reject --count 1\
            """)
public final class ConsumeCommand extends CliCommand {
    private static final int POLL_RECORDS_MAX = 500;

    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(arity = "0..*", paramLabel = "TOPIC", description = "Names of the topics.")
    List<String> topics = List.of();

    @Option(
            names = "--include",
            paramLabel = "REGEX",
            description = "Instead of names: all topics whose whole name matches, also those that are created later.")
    @Nullable
    String include;

    @Option(
            names = {"-f", "--from"},
            paramLabel = "START",
            description = "Where to start, see below. Default: ${DEFAULT-VALUE}.")
    String from = "beginning";

    @Option(names = "--to", paramLabel = "END", description = "Where to stop, see below.")
    @Nullable
    String to;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Join this consumer group, and commit its position in each partition.")
    @Nullable
    String group;

    @Mixin
    ShareOptions share = new ShareOptions();

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Stop after this number of records.")
    @Nullable
    Long count;

    @Option(
            names = {"-e", "--until-end"},
            description = "Stop at the records that were the last when the command started.")
    boolean untilEnd;

    @Option(
            names = "--aborted",
            description =
                    "Also print records that are not committed, marked as aborted, or as unstable from the start of an open transaction on.")
    boolean aborted;

    @Mixin
    FilterOptions filter = new FilterOptions();

    @Mixin
    DecodeOptions decode = new DecodeOptions();

    @Mixin
    LocalSchemaOptions schemaFiles = new LocalSchemaOptions();

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            paramLabel = "N",
            description = "Read only this partition, or several separated by commas.")
    List<Integer> partitions = List.of();

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "text, json or a template, see below. Default: ${DEFAULT-VALUE}.")
    String format = "text";

    @Option(
            names = "--json",
            description = {
                "Same as --format json: print each record as an object with topic, partition, offset, timestamp, key,"
                        + " value",
                "and headers. keyBase64 and valueBase64 replace bytes that are not UTF-8."
            })
    boolean json;

    @Option(
            names = {"-k", "--keys"},
            description = "In text: print the key before the value.")
    boolean keys;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "In text: separates key and value. Default: a tab.")
    String keySeparator = "\t";

    @Option(names = "--headers", description = "In text: print the headers.")
    boolean headers;

    @Option(
            names = {"-m", "--metadata"},
            description = "In text: print partition, offset and timestamp, and the topic if there can be several.")
    boolean metadata;

    @Override
    public Integer call() {
        try (RegistryConnection connection = registry.open(client)) {
            consume(decode.decoding(connection, schemaFiles.read(), err()));
        }
        return ExitCode.DONE;
    }

    private void consume(CommandDecoding decoding) {
        AcknowledgeType acknowledgement = share.acknowledgement();
        Selection selection = selection();
        filter.prepare(decoding);
        RecordFormatter formatter = formatter(decoding);
        if (share.group != null) {
            consumeShared(share.group, acknowledgement, selection, formatter);
            return;
        }
        Map<String, Object> config = consumerConfig(client, group);
        if (aborted) {
            config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        }
        var search = new TimeSearch(config, client.timeoutMs());
        try (var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
                var consumer = new KafkaConsumer<byte[], byte[]>(config);
                var marks = search.readsCommitted()
                        ? null
                        : new UncommittedMarks(search.withCommitted().openConsumer(), client.timeoutMs())) {
            signal.onSignal(consumer::wakeup);
            var printer = new RecordDestination.Printer(
                    marks == null ? formatter : marks.marking(formatter), Terminal.forRecords(out()));
            new ConsumeLoop(consumer, config, selection, printer, client).run();
        }
    }

    private void consumeShared(
            String shareGroup, AcknowledgeType acknowledgement, Selection selection, RecordFormatter formatter) {
        if (group != null
                || selection.untilEnd()
                || include != null
                || !partitions.isEmpty()
                || !filter.isEmpty()
                || aborted) {
            throw CliException.usage(
                    "--share cannot be combined with --group, --partition, --include, --until-end, --to, --aborted or a filter. Use"
                            + " --count to stop.");
        }
        try (Admin admin = client.admin()) {
            boolean isExplicit = commandLine().getParseResult().hasMatchedOption("--from");
            ShareStart.configure(admin, topics, shareGroup, selection.from(), isExplicit);
        }
        Map<String, Object> config = client.connect();
        config.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.GROUP_ID_CONFIG, shareGroup);
        config.put(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");
        // Records that are not printed would count as delivered once more.
        config.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
        config.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Math.clamp(selection.count(), 1, POLL_RECORDS_MAX));
        try (var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
                var consumer = new KafkaShareConsumer<byte[], byte[]>(client.withUserProperties(config))) {
            signal.onSignal(consumer::wakeup);
            new ShareConsumeLoop(consumer, acknowledgement, selection.count(), formatter, Terminal.forRecords(out()))
                    .run(topics);
        }
    }

    private Selection selection() {

        if (count != null && count < 0) {
            throw CliException.usage("--count must not be negative, but it is " + count + '.');
        }
        StartPoint end = untilEnd ? new StartPoint.End() : null;
        return new Selection(
                TopicChoice.of(topics, include),
                PointOption.parse("--from", from),
                group != null,
                partitions,
                filter,
                count == null ? Long.MAX_VALUE : count,
                to == null ? end : PointOption.parse("--to", to));
    }

    private RecordFormatter formatter(CommandDecoding decoding) {
        RecordFormatter chosen = switch (format.toLowerCase(Locale.ROOT)) {
            case "json" -> new JsonFormatter();
            case "text" -> textFormatter();
            default -> TemplateFormatter.parse(format);
        };
        if (json && chosen instanceof TemplateFormatter) {
            throw CliException.usage("Use either --json or a template for --format.");
        }
        if (json || chosen instanceof JsonFormatter) {
            return new JsonFormatter(decoding);
        }
        CommandDecoding shown = decoding.limitedTo(
                chosen instanceof TemplateFormatter
                        ? TemplateFormatter.shownParts(format)
                        : EnumSet.range(keys ? RecordPart.KEY : RecordPart.VALUE, RecordPart.VALUE));
        return shown.decodesNothing() ? chosen : new DecodedTextFormatter(chosen, shown);
    }

    private RecordFormatter textFormatter() {
        var text = new TextFormatter(metadata, headers, keys, keySeparator);
        if (!metadata || topics.size() == 1) {
            return text;
        }
        return (consumed, out) -> {
            out.write(consumed.topic() + '\t');
            text.write(consumed, out);
        };
    }

    public static Map<String, Object> consumerConfig(ClientOptions client, @Nullable String group) {
        Map<String, Object> config = client.connect();
        config.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, ConsumeLoop.GROWTH_CHECK_MS); // finds added partitions
        // The consumer holds a response of each broker, and a poll decompresses up to 500 records of them.
        config.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 8 << 20);
        if (group != null) {
            config.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        }
        return client.withUserProperties(config);
    }

    /**
     * The records to print.
     *
     * @param partitions empty for all
     * @param count Long.MAX_VALUE without a limit
     * @param to null to wait for new records
     */
    record Selection(
            TopicChoice topics,
            StartPoint from,
            boolean inGroup,
            List<Integer> partitions,
            FilterOptions filter,
            long count,
            @Nullable StartPoint to) {
        Selection {
            if (inGroup && !partitions.isEmpty()) {
                throw CliException.usage(
                        "--group and --partition cannot be combined: the group assigns the partitions. Use one of them.");
            }
            if (topics.hasPattern() && !partitions.isEmpty()) {
                throw CliException.usage("--include and --partition cannot be combined. Name the topics instead.");
            }
            PointOption.requireOrder(from, to);
        }

        boolean untilEnd() {
            return to != null;
        }
    }
}
