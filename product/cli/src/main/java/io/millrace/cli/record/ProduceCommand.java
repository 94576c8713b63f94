package io.millrace.cli.record;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.FailureOutput;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.registry.EncodeOptions;
import io.millrace.cli.registry.RecordEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace produce}. */
@Command(
        name = "produce",
        header = "Send lines, a JSON array or CSV from stdin or a file to a topic.",
        description =
                "Stops when a record fails, and lists the records that were not written. Prints a summary to stderr.",
        footer = """
            Lines end with LF or CRLF. UTF-16 input with a byte-order mark is converted to
            UTF-8; other bytes are sent as they are. Input in gzip or zstd is decompressed.
            Other binary files are refused; --format raw sends one as a single record.

            With --format json, each line is an object with any of the fields key, value,
            headers, timestamp and partition. The output of 'millrace consume --json' has this
            format. A download of the console is sent as the original records, too. The
            objects may also be in an array. Such copies get the partition of their key.

            With --format array, each element of a JSON array is a value. With --format csv,
            each row becomes a JSON object with the names of the header. Cells are strings,
            or have the types of the fields of --schema.

            Examples:
              echo hello | millrace produce greetings
              millrace produce orders --key-separator : --file orders.txt
              millrace produce orders --format csv --key-column id --file orders.csv
              millrace produce clicks --time-field at --file clicks.jsonl.gz
              echo '{"id":1,"total":9.5}' | millrace produce orders --schema orders-value
              echo '{"key":"o-1","value":{"sum":12}}' |
                millrace produce orders --format json\
            """)
public final class ProduceCommand extends CliCommand {
    /** Far above a usual message.max.bytes. */
    private static final int MAX_RECORD_BYTES = 64 << 20;

    @Mixin
    ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic. By default, brokers create missing topics.")
    String topic = "";

    @Option(names = "--file", paramLabel = "FILE", description = "Read this file instead of stdin, and show progress.")
    @Nullable
    Path file;

    @Mixin
    InputOptions inputOptions = new InputOptions();

    @Option(names = "--key", paramLabel = "KEY", description = "Key for records without one.")
    @Nullable
    String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Header for all records. May be repeated.")
    List<String> headers = List.of();

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "Partition for all records. Default: by key.")
    @Nullable
    Integer partition;

    @Mixin
    PartitionOptions placement = new PartitionOptions();

    @Option(
            names = "--compression",
            paramLabel = "TYPE",
            description = "none, gzip, snappy, lz4 or zstd. Default: ${DEFAULT-VALUE}.")
    String compression = "none";

    @Option(
            names = "--acks",
            paramLabel = "ACKS",
            description =
                    "Wait for all in-sync replicas (all), or for the leader (1). 0 acts as 1. Default: ${DEFAULT-VALUE}.")
    String acks = "all";

    @Mixin
    EncodeOptions schemas = new EncodeOptions();

    @Option(names = "--json", description = "Print the summary as JSON to stdout.")
    boolean json;

    @Override
    public Integer call() throws IOException {
        inputOptions.check();
        placement.check();
        if (schemas.encodesKeys() && !inputOptions.hasKeys() && key == null) {
            throw CliException.usage(
                    "--key-schema needs keys. Add --key-separator, --key-field, --key or --format json.");
        }
        var defaults = new RecordDefaults(
                topic,
                partition,
                key,
                headers.stream().map(ProduceCommand::parseHeader).toList());
        RecordEncoding encoding = schemas.encoding(client);
        Optional<DumpFile> dump = ProduceInput.repeated(file)
                .map(again -> new DumpFile(
                        again, inputOptions, bytes -> inputOptions.open(bytes, defaults, encoding, MAX_RECORD_BYTES)));
        var run = new ProduceRun(topic, preparation(dump), json, out(), err());
        try (var signal = new StopSignal(ClientOptions.STOP_TIMEOUT)) {
            send(run, defaults, encoding, signal);
            if (run.wasInterrupted()) {
                return ExitCode.FAILED; // the signal's thread prints the result, and sets the exit code
            }
            run.printSummary();
        }
        CliException failure = run.failure();
        if (failure != null) {
            throw failure;
        }
        return ExitCode.DONE;
    }

    private void send(ProduceRun run, RecordDefaults defaults, RecordEncoding encoding, StopSignal signal)
            throws IOException {
        try (var input = ProduceInput.open(file);
                InputStream bytes = inputOptions.unpacked(input);
                var producer = new KafkaProducer<byte[], byte[]>(producerConfig(
                        client,
                        acks,
                        compression,
                        ProduceBatchSize.of(
                                client, topic, acks, compression, input.sizeBytes(), inputOptions.hasKeys())))) {
            InputOptions.Source source = inputOptions.open(bytes, defaults, encoding, MAX_RECORD_BYTES);
            if (!input.isFile()) {
                Terminal.hint((inputOptions.format() == InputOptions.Format.raw
                                ? "Type the record."
                                : "Type one record per line.")
                        + " Ctrl-D ends the input.");
            }
            inputOptions.note(file).ifPresent(err()::println);
            signal.onSignal(() -> {
                // This thread finishes the command, because the main thread may be blocked reading stdin.
                run.interrupt(producer);
                run.printSummary();
                CliException failure = run.failure();
                signal.finished(failure == null ? ExitCode.DONE : FailureOutput.print(failure, commandLine()));
            });
            run.sendAll(producer, source.reader(), source.parser(), input);
            source.reader().note().ifPresent(err()::println);
        }
    }

    private RecordPreparation preparation(Optional<DumpFile> dump) {
        var timestamps = new OldTimestamps(client, topic, inputOptions.timeField != null);
        boolean hasPartitioner = placement.partitioner != null;
        var copiedKeys = new CopiedKeys(client, topic, dump.orElse(null), placement.keepsPartitions);
        placement.copyFrom(() -> dump.map(DumpFile::sample));
        var sizes = new RecordSizeCheck(client, compression);
        var warned = new AtomicBoolean();
        var hasDeleted = new AtomicBoolean();
        return (parsed, isCopy, producer) -> {
            // A copy of a tombstone gets the same schema id as the copies of its values.
            if (!isCopy && parsed.key() != null && parsed.value() == null && !hasDeleted.get()) {
                schemas.requireKnownKeyVersion(client);
                hasDeleted.set(true);
            }
            timestamps.check(parsed.timestamp(), producer);
            sizes.check(parsed, producer);
            boolean isKeyedCopy = isCopy && parsed.key() != null;
            if (isKeyedCopy && parsed.partition() != null) {
                copiedKeys.check(producer);
            }
            // The topic may have another number of partitions than that of the original.
            ProducerRecord<byte[], byte[]> next =
                    isKeyedCopy && !placement.keepsPartitions ? withoutOriginalPartition(parsed) : parsed;
            if (hasPartitioner && next.key() != null && next.partition() != null && !warned.getAndSet(true)) {
                err().println(
                                "millrace: --partitioner has no effect on records that name their partition. To place them by key, remove"
                                        + " --partition and the field 'partition'.");
                err().flush();
            }
            return isCopy
                    ? placement.placeCopy(next, Objects.requireNonNullElse(parsed.partition(), -1), producer, client)
                    : placement.place(next, producer, client, err());
        };
    }

    private ProducerRecord<byte[], byte[]> withoutOriginalPartition(ProducerRecord<byte[], byte[]> copy) {
        return new ProducerRecord<>(topic, partition, copy.timestamp(), copy.key(), copy.value(), copy.headers());
    }

    static Map<String, Object> producerConfig(ClientOptions client, String acks, String compression, int batchBytes) {
        Map<String, Object> config = client.connect();
        config.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        config.put(ProducerConfig.ACKS_CONFIG, acks);
        config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, compression);
        config.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_RECORD_BYTES);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, MAX_RECORD_BYTES + (1L << 20));
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, batchBytes);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, client.timeoutMs());
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, client.timeoutMs() + 1000);
        return keepingCountAndOrder(client.withUserProperties(config));
    }

    /**
     * With acks=0, the producer reports refused records as written. Without idempotence, later batches overtake one that it sends again, for
     * example after splitting it.
     */
    private static Map<String, Object> keepingCountAndOrder(Map<String, Object> config) {
        Object acks = config.compute(
                ProducerConfig.ACKS_CONFIG,
                (_, value) -> String.valueOf(value).strip().replaceFirst("^0$", "1"));
        String idempotence = String.valueOf(config.get(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG));
        if ("1".equals(acks) || "false".equalsIgnoreCase(idempotence.strip())) {
            config.putIfAbsent(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        }
        return config;
    }

    private static Header parseHeader(String text) {
        int equalsSign = text.indexOf('=');
        if (equalsSign < 1) {
            throw CliException.usage("--header requires NAME=VALUE, not '" + text + "'.");
        }
        return new RecordHeader(
                text.substring(0, equalsSign), text.substring(equalsSign + 1).getBytes(StandardCharsets.UTF_8));
    }
}
