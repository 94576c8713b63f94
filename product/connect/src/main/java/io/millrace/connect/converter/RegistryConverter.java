package io.millrace.connect.converter;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts keys or values that start with the id of a schema in a registry. It asks the registry once for each schema and subject. The
 * thread of one task owns it.
 */
public abstract class RegistryConverter implements Converter {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryConverter.class);
    private static final int CACHED_MAX = 1_000;

    /** Kafka Connect does not tell a converter the partition and the offset. Its default for dead letters needs three brokers. */
    private static final String UNREADABLE_ADVICE =
            ". To skip such records and keep them in a topic, set errors.tolerance=all, errors.deadletterqueue.topic.name=TOPIC and errors.deadletterqueue.topic.replication.factor=-1."
                    + " To have the worker log their partition and offset, set errors.log.enable=true and errors.log.include.messages=true";

    private record Writing(PayloadWriter writer, Optional<String> recordName) {}

    private record Reading(SchemaSource source, ParsedSchema schema, PayloadReader reader) {}

    /** The same schema can be different versions in the subjects of different topics. */
    private record Origin(String topic, SchemaId id, Schema schema) {}

    private record Target(String subject, Schema schema) {}

    private record Registered(int id, PayloadWriter writer) {}

    private final SchemaType type;
    private final Cache<Schema, Writing> writings = cache();
    private final Cache<Target, Registered> registered = cache();
    private final Cache<SchemaId, Reading> readings = cache();
    private final Cache<Origin, Schema> versioned = cache();
    private RegistryClient registry = new RegistryClient(WorkerRegistry::send);
    private RecordPart part = RecordPart.VALUE;
    private @Nullable ConverterSettings settings;
    private @Nullable HttpRegistryTransport otherRegistry;

    RegistryConverter(SchemaType type) {
        this.type = type;
    }

    private static <K, V> Cache<K, V> cache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumSize(CACHED_MAX)
                .build();
    }

    abstract PayloadWriter writer(Schema schema, ConverterSettings settings) throws IOException, InvalidSchemaException;

    abstract PayloadReader reader(SchemaText text, ParsedSchema schema, ConverterSettings settings)
            throws InvalidSchemaException;

    final boolean hasConfluentsName() {
        return this instanceof ConfluentName;
    }

    /** Returns the reason why a connector cannot use this converter with these settings. It changes nothing, and reaches no registry. */
    public final Optional<String> refusal(Map<String, ?> given, boolean isKey, boolean isSource) {
        if (isSource && onlyReads()) {
            return Optional.of(writingRefusal(isKey ? RecordPart.KEY : RecordPart.VALUE));
        }
        try {
            var _ = new ConverterSettings(config(), given, isKey);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Only the schemas for Avro equal Confluent's. Another schema has another id, which is part of the key and so decides the partition. */
    private boolean onlyReads() {
        return hasConfluentsName() && type != SchemaType.AVRO;
    }

    private String writingRefusal(RecordPart written) {
        return "Confluent's " + getClass().getSimpleName() + " is not installed, and the included one writes other"
                + " schemas, so keys would move to other partitions in topics that Confluent's has written. "
                + alternatives(written);
    }

    private String alternatives(RecordPart converted) {
        return "To use Millrace's mapping, set " + converted.label() + ".converter="
                + getClass().getSuperclass().getSimpleName() + ". Otherwise " + ConverterSettings.INSTALL;
    }

    @Override
    public String version() {
        return "1";
    }

    @Override
    public ConfigDef config() {
        return ConverterSettings.definition();
    }

    @Override
    public final void configure(Map<String, ?> given, boolean isKey) {
        settings = new ConverterSettings(config(), given, isKey);
        part = isKey ? RecordPart.KEY : RecordPart.VALUE;
        otherRegistry = settings.openOtherRegistry();
        if (otherRegistry != null) {
            registry = new RegistryClient(otherRegistry);
        }
    }

    @Override
    public final byte @Nullable [] fromConnectData(String topic, @Nullable Schema schema, @Nullable Object value) {
        if (value == null) {
            return null;
        }
        if (onlyReads()) {
            throw new ConnectException(writingRefusal(part));
        }
        try {
            if (schema == null && hasConfluentsName()) {
                throw new UnmatchedMappingException("a value without a schema");
            }
            Registered known = registered(topic, schema == null ? ConnectValues.schemaOf(value) : schema);
            return FramedBytes.withPrefix(
                    known.id(), known.writer().messageIndexes(), known.writer().write(value));
        } catch (IOException | InvalidSchemaException | DataException | ClassCastException e) {
            throw new DataException(failure("write", topic, e), e);
        }
    }

    private Writing writing(Schema schema) throws IOException, InvalidSchemaException {
        Writing writing = writings.getIfPresent(schema);
        if (writing == null) {
            PayloadWriter writer = writer(schema, settings());
            ParsedSchema parsed =
                    SchemaParser.parseNew(new SchemaText(type, writer.source().text()));
            writing = new Writing(writer, parsed.recordName(writer.messageIndexes()));
            writings.put(schema, writing);
        }
        return writing;
    }

    private Registered registered(String topic, Schema schema) throws IOException, InvalidSchemaException {
        Writing writing = writing(schema);
        var target = new Target(settings().subject(topic, writing.recordName()), schema);
        Registered known = registered.getIfPresent(target);
        if (known == null) {
            try {
                PayloadWriter writer =
                        type == SchemaType.PROTOBUF ? continuing(target.subject(), writing.writer()) : writing.writer();
                int id = register(target.subject(), writer.source());
                // A new version inherits the rules of the latest one.
                registry.schema(new SchemaId.Numeric(id))
                        .orElse(writer.source())
                        .requireNoWriteRules();
                known = new Registered(id, writer);
            } catch (SchemaMismatchException e) {
                throw new ConnectException("Cannot write to " + topic + ". " + e.getMessage(), e);
            } catch (IOException e) {
                throw registryFailure("the schema for subject '" + target.subject() + "'", e);
            }
            registered.put(target, known);
        }
        return known;
    }

    /** Returns a writer that continues the subject's latest version, unless the subject has the schema of this one. */
    private PayloadWriter continuing(String subject, PayloadWriter first) throws IOException, InvalidSchemaException {
        if (registry.lookUp(subject, first.source(), settings().getBoolean(ConverterSettings.NORMALIZE))
                .isPresent()) {
            return first;
        }
        SchemaSource latest;
        try {
            latest = registry.version(subject, RegistryClient.LATEST, false).source();
        } catch (RegistryErrorException e) {
            if (e.status() == 404) {
                return first;
            }
            throw e;
        }
        return latest.type() == type ? first.following(SchemaParser.parse(registry.withImports(latest))) : first;
    }

    private int register(String subject, SchemaSource source) throws IOException {
        boolean normalize = settings().getBoolean(ConverterSettings.NORMALIZE);
        if (settings().getBoolean(ConverterSettings.AUTO_REGISTER)) {
            return registry.register(subject, source, normalize);
        }
        return registry.lookUp(subject, source, normalize)
                .orElseThrow(() -> new DataException(ConverterSettings.AUTO_REGISTER + " is false, and subject '"
                        + subject + "' lacks the schema. Register it: " + source.text()))
                .id();
    }

    @Override
    public final SchemaAndValue toConnectData(String topic, byte @Nullable [] bytes) {
        return toConnectData(topic, new RecordHeaders(), bytes);
    }

    @Override
    public final SchemaAndValue toConnectData(String topic, @Nullable Headers headers, byte @Nullable [] bytes) {
        if (bytes == null) {
            return SchemaAndValue.NULL;
        }
        try {
            FramedBytes framed = FramedBytes.of(ByteBuffer.wrap(bytes), headers == null ? null : part.idHeader(headers))
                    .orElseThrow(() -> new DataException("it does not start with a schema id. Set " + part.label()
                            + ".converter to the converter for its format, such as JsonConverter or StringConverter"));
            Reading reading = reading(framed.id());
            FramedBytes.Payload payload = framed.payload(reading.schema());
            SchemaAndValue read = reading.reader().read(payload);
            return read.schema().version() == null
                    ? withVersion(read, new Origin(topic, framed.id(), read.schema()), reading, payload)
                    : read;
        } catch (IOException | InvalidSchemaException | SchemaMismatchException | DataException e) {
            throw new DataException(failure("read", topic, e) + UNREADABLE_ADVICE, e);
        }
    }

    /** Sinks that write files compare the versions of schemas, to find the newest. */
    private SchemaAndValue withVersion(
            SchemaAndValue read, Origin origin, Reading reading, FramedBytes.Payload payload) {
        Schema schema = versioned.getIfPresent(origin);
        if (schema == null) {
            schema = settings()
                    .findSubject(origin.topic(), reading.schema().recordName(payload.messageIndexes()))
                    .flatMap(subject -> version(subject, origin.id(), reading.source()))
                    .map(version -> ConnectValues.withVersion(read.schema(), version))
                    .orElse(read.schema());
            versioned.put(origin, schema);
        }
        if (schema.version() == null) {
            return read;
        }
        return new SchemaAndValue(
                schema,
                read.value() instanceof Struct struct
                        ? ConnectValues.struct(schema, field -> struct.getWithoutDefault(field.name()))
                        : read.value());
    }

    /** A record is whole without a version, and a copy of a topic often has no subject. A sink that needs the version fails. */
    private Optional<Integer> version(String subject, SchemaId id, SchemaSource source) {
        String reason;
        try {
            Optional<VersionedSchema> found = registry.lookUpWithDeleted(subject, source);
            if (found.isPresent()) {
                return found.map(VersionedSchema::version);
            }
            reason = "the subject does not have that schema";
        } catch (IOException e) {
            if (!(e instanceof RegistryErrorException error) || isTemporary(error.status())) {
                throw registryFailure("the version of schema " + id, e);
            }
            reason = error.getMessage();
        }
        LOG.info("The sink gets schema {} without a version in subject '{}': {}", id, subject, reason);
        return Optional.empty();
    }

    private Reading reading(SchemaId id) throws InvalidSchemaException {
        Reading reading = readings.getIfPresent(id);
        if (reading == null) {
            SchemaSource source;
            SchemaText text;
            try {
                source = registry.schema(id)
                        .orElseThrow(() -> new DataException("the registry has no schema " + id
                                + ". If the producer uses another registry, set " + urlKey()));
                text = registry.withImports(source);
            } catch (IOException e) {
                throw registryFailure("schema " + id, e);
            }
            if (text.type() != type) {
                throw new DataException(
                        "its schema " + id + " is " + text.type().label() + ". Set " + part.label()
                                + ".converter to the converter for that format");
            }
            ParsedSchema parsed = SchemaParser.parse(text);
            reading = new Reading(source, parsed, reader(text, parsed, settings()));
            readings.put(id, reading);
        }
        return reading;
    }

    private String urlKey() {
        return part.label() + ".converter." + HttpRegistryTransport.URL;
    }

    /** The result is no DataException, because the record is not at fault. */
    private ConnectException registryFailure(String schema, IOException cause) {
        if (!(cause instanceof RegistryErrorException error) || isTemporary(error.status())) {
            return new RetriableException(
                    "Cannot ask the registry about " + schema + ": " + cause.getMessage() + ". Check that it runs"
                            + (otherRegistry == null ? ", with: millrace doctor" : " at " + urlKey()),
                    cause);
        }
        String nextStep = switch (error.status()) {
            case 401, 403 ->
                otherRegistry == null
                        ? "Allow it for the worker's user with: millrace acl add --user USER --subject SUBJECT --read --write"
                        : "Check " + HttpRegistryTransport.USER_INFO + ", and the permissions of that user";
            case RegistryErrorException.INCOMPATIBLE_SCHEMA ->
                "If its consumers can handle the change, lower the subject's level with: millrace schema compatibility SUBJECT --set NONE";
            default -> "Check " + urlKey() + ", and the mode of the registry";
        };
        return new ConnectException(
                "The registry refuses the request about " + schema + ": " + error.getMessage() + ". " + nextStep,
                cause);
    }

    private static boolean isTemporary(int status) {
        return status == 408 || status == 429 || (status >= 500 && status != RegistryErrorException.NO_REGISTRY);
    }

    private String failure(String action, String topic, Exception cause) {
        return "Cannot " + action + " a " + part.label() + " of topic '" + topic + "' as " + type.label() + ": "
                + Objects.toString(cause.getMessage(), "it ends too early")
                + (isUnmatched(cause) ? ". " + alternatives(part) : "");
    }

    private static boolean isUnmatched(Exception failure) {
        return Throwables.getRootCause(failure) instanceof UnmatchedMappingException;
    }

    private ConverterSettings settings() {
        return Objects.requireNonNull(settings, "the converter is not configured");
    }

    @Override
    public final void close() {
        if (otherRegistry != null) {
            otherRegistry.close();
        }
    }
}
