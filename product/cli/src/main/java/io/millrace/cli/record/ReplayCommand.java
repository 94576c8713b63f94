package io.millrace.cli.record;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.FailureOutput;
import io.millrace.cli.command.FullDiskDetection;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.output.ProgressLine;
import io.millrace.cli.print.DecodedTextFormatter;
import io.millrace.cli.print.JsonFormatter;
import io.millrace.cli.print.RecordFormatter;
import io.millrace.cli.print.TextFormatter;
import io.millrace.cli.registry.CommandDecoding;
import io.millrace.cli.registry.DecodeOptions;
import io.millrace.cli.registry.RegistryConnection;
import io.millrace.cli.registry.RegistryOptions;
import io.millrace.cli.schema.LocalSchemaOptions;
import io.millrace.formats.registry.RecordPart;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace replay}. */
@Command(
        name = "replay",
        header = "Send records again, for example from a dead-letter topic.",
        description = """
        Copies key, value and headers of the committed records that the topic has when the
        command starts. Each copy gets the present time, a partition by its key, and the
        header millrace.replayed.from. The originals stay. A record that returns from
        Spring Kafka's retry or dead-letter topics to its first topic loses the headers
        retry_topic-*, so that it gets all its retries again.\
        """,
        footer = """
        --from, --to and the filters are those of 'millrace consume'. Decoding only
        selects and shows records: the copies have the same bytes and schema ids.

        Examples:
          millrace replay dlq.orders --into orders --from 2h --dry-run --show
          millrace replay dlq.orders --into orders --group replay
          millrace replay orders-dlt --into orders --drop-header 'kafka_exception-*'
          millrace replay orders --into orders --where 'value.id == 4711'\
        """)
public final class ReplayCommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "TOPIC", description = "Topic to read.")
    String topic = "";

    @Option(
            names = "--into",
            paramLabel = "TOPIC",
            required = true,
            description = "Existing topic to write to; it may be the same one. Required.")
    String target = "";

    @Option(
            names = {"-f", "--from"},
            paramLabel = "START",
            description = "Where to start. Default: beginning.")
    String from = "beginning";

    @Option(names = "--to", paramLabel = "END", description = "Where to stop. Default: end.")
    String to = "end";

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            paramLabel = "N",
            description = "Read only this partition, or several separated by commas.")
    List<Integer> partitions = List.of();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description =
                    "Keep the position in this group: the next replay continues after all records that this one has read. Not with a filter.")
    @Nullable
    String group;

    @Mixin
    FilterOptions filter = new FilterOptions();

    @Mixin
    DecodeOptions decode = new DecodeOptions();

    @Mixin
    LocalSchemaOptions schemaFiles = new LocalSchemaOptions();

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    @Mixin
    PartitionOptions placement = new PartitionOptions();

    @Option(
            names = "--drop-header",
            paramLabel = "NAME",
            description =
                    "Leave this header out of the copies. NAME* stands for all names with that start. May be repeated.")
    List<String> dropHeaders = List.of();

    @Option(names = "--show", description = "Print each selected record, decoded by its schema.")
    boolean show;

    @Option(names = "--dry-run", description = "Only count the records.")
    boolean dryRun;

    private OptionalInt printedExitCode = OptionalInt.empty();

    @Override
    public Integer call() {
        client.configureLogging();
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        int exitCode = ExitCode.FAILED;
        try (RegistryConnection connection = registry.open(client)) {
            exitCode = replay(decode.decoding(connection, schemaFiles.read(), err()), signal);
            return exitCode;
        } finally {
            // After a signal this ends the process, so the consumer must have left its group.
            signal.finished(exitCode);
        }
    }

    private int replay(CommandDecoding decoding, StopSignal signal) {
        if (group != null && !filter.isEmpty()) {
            throw CliException.usage(
                    "--group cannot be combined with a filter, because the group would skip the other records for good."
                            + " Leave out --group, and choose the records with --from and --to. Or leave out the filter.");
        }
        placement.check();
        var dropped = new DroppedHeaders(dropHeaders);
        filter.prepare(decoding);
        var selection = new ConsumeCommand.Selection(
                TopicChoice.of(List.of(topic), null),
                PointOption.parse("--from", from),
                group != null,
                partitions,
                filter,
                Long.MAX_VALUE,
                PointOption.parse("--to", to));
        Map<String, Object> config = ConsumeCommand.consumerConfig(client, group);

        var progress = new ProgressLine(err(), !show && Terminal.isStderrTerminal());
        try (var producer = new KafkaProducer<byte[], byte[]>(ProduceCommand.producerConfig(
                        client, "all", "none", ProduceBatchSize.ofCopies(client, target)));
                var consumer = new KafkaConsumer<byte[], byte[]>(config)) {
            if (consumer.partitionsFor(target).isEmpty()) {
                throw CliException.topicNotFound(target);
            }
            placement.copyFrom(() -> Optional.of(LatestKeys.read(client, consumer.partitionsFor(topic))));
            var sizes = new RecordSizeCheck(client, "none");
            var run = new ReplayRun(
                    producer,
                    (copy, original) -> {
                        sizes.check(copy, producer);
                        return placement.placeCopy(copy, original, producer, client);
                    },
                    placement.keepsPartitions,
                    target,
                    dropped,
                    dryRun,
                    progress);
            signal.onSignal(() -> {
                // This thread prints the result, because the command's thread may wait for a silent broker.
                consumer.wakeup();
                run.stop();
                var _ = printOutcome(run, false, progress);
            });
            boolean complete;
            try {
                complete = send(consumer, config, selection, show ? shown(run, decoding) : run);
            } catch (CliException | KafkaException e) {
                producer.flush();
                if (run.sent() > 0 || run.failure().isPresent()) {
                    var _ = printOutcome(run, false, progress);
                }
                throw e;
            }
            int exitCode = printOutcome(run, complete, progress);
            if (run.sent() > 0) {
                dropped.unused().forEach(name -> warn("--drop-header " + name + " has removed no header."));
            }
            return exitCode;
        }
    }

    /** Prints at most once, and returns the exit code. */
    private synchronized int printOutcome(ReplayRun run, boolean complete, ProgressLine progress) {
        if (printedExitCode.isEmpty()) {
            Optional<CliException> failure = run.failure();
            progress.erase();
            report(run, complete);
            if (failure.isEmpty() && !complete && !dryRun) {
                warn(run.extent());
            }
            printedExitCode = OptionalInt.of(failure.map(cause -> FailureOutput.print(
                            run.isStopped() ? cause : FullDiskDetection.explain(cause, client), commandLine()))
                    .orElse(complete ? ExitCode.DONE : ExitCode.FAILED));
        }
        return printedExitCode.getAsInt();
    }

    /** Returns false if the command was stopped, or a record has failed. */
    private boolean send(
            KafkaConsumer<byte[], byte[]> consumer,
            Map<String, Object> config,
            ConsumeCommand.Selection selection,
            RecordDestination destination) {
        Optional<KeyCheck> needed = keyCheck(consumer);
        if (needed.isEmpty()) {
            return new ConsumeLoop(consumer, config, selection, destination, client).run();
        }
        KeyCheck check = needed.get();
        var loop = new ConsumeLoop(consumer, config, selection, check, client);
        while (loop.run()) {
            if (!check.nextPass()) {
                return loop.again(destination).run();
            }
            loop = loop.again(check);
        }
        return false;
    }

    private Optional<KeyCheck> keyCheck(KafkaConsumer<byte[], byte[]> consumer) {
        if (placement.keepsPartitions) {
            return target.equals(topic)
                    ? Optional.empty()
                    : CopiedKeys.needForOrder(client, List.of(target))
                            .flatMap(need -> KeptPartitions.of(client, consumer.partitionsFor(target), need));
        }
        int partitionCount = consumer.partitionsFor(topic).size();
        return partitionCount < 2 || partitions.size() == 1
                ? Optional.empty()
                : CopiedKeys.needForOrder(client, List.of(target, topic))
                        .map(need -> new ReplayKeyCheck(partitionCount, need));
    }

    private void report(ReplayRun run, boolean complete) {
        printResult(
                (dryRun ? "Nothing has changed. Without --dry-run, this sends " : "Sent ") + run.sent()
                        + (run.sent() == 1 ? " record" : " records") + " from " + topic + " to " + target
                        + (complete ? "." : ", then stopped."),
                "topic",
                topic,
                "into",
                target,
                "records",
                run.sent(),
                "sent",
                !dryRun,
                "complete",
                complete);
    }

    private RecordDestination shown(ReplayRun run, CommandDecoding decoding) {
        CommandDecoding all = decoding.withParts(EnumSet.allOf(RecordPart.class));
        RecordFormatter formatter = json
                ? new JsonFormatter(all)
                : new DecodedTextFormatter(new TextFormatter(true, false, true, "\t"), all);
        return new RecordDestination.Both(new RecordDestination.Printer(formatter, Terminal.forRecords(out())), run);
    }
}
