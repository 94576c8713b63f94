package io.millrace.cli.registry;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaMismatchException;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code produce} that encode keys and values with schemas. */
public final class EncodeOptions {
    @Option(
            names = "--schema",
            paramLabel = "SUBJECT",
            description = "Values are JSON: encode them with the schema of this subject.")
    @Nullable
    String valueSubject;

    @Option(
            names = "--schema-version",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "Version of that subject. Default: latest.")
    @Nullable
    Integer valueVersion;

    @Option(
            names = "--message",
            paramLabel = "NAME",
            description = "Message of that Protobuf schema. Default: the first one.")
    @Nullable
    String valueMessage;

    @Option(names = "--key-schema", paramLabel = "SUBJECT", description = "As --schema, for keys.")
    @Nullable
    String keySubject;

    @Option(
            names = "--key-schema-version",
            paramLabel = "VERSION",
            converter = VersionConverter.class,
            description = "As --schema-version, for keys.")
    @Nullable
    Integer keyVersion;

    @Option(names = "--key-message", paramLabel = "NAME", description = "As --message, for keys.")
    @Nullable
    String keyMessage;

    @Mixin
    NotationOptions values = new NotationOptions();

    @Mixin
    RegistryOptions registry = new RegistryOptions();

    public boolean encodesKeys() {
        return keySubject != null;
    }

    /** Refuses a tombstone whose key could have been written with another schema id. Compaction compares the bytes of keys. */
    public void requireKnownKeyVersion(ClientOptions client) {
        String subject = keySubject;
        if (subject == null || keyVersion != null) {
            return;
        }
        try (RegistryConnection connection = registry.open(client)) {
            if (connection.client().versions(subject, true).size() > 1) {
                throw CliException.usage(subject + " has several versions, and a tombstone deletes only a key that was"
                        + " written with the same one. Add --key-schema-version with that version, or with latest.");
            }
        } catch (IOException e) {
            throw RegistryFailures.explain(e, subject);
        }
    }

    /** Fetches the schemas, if there are any. */
    public RecordEncoding encoding(ClientOptions client) {
        if (valueSubject == null && (valueVersion != null || valueMessage != null)) {
            throw CliException.usage("--schema-version and --message need --schema SUBJECT.");
        }
        if (keySubject == null && (keyVersion != null || keyMessage != null)) {
            throw CliException.usage("--key-schema-version and --key-message need --key-schema SUBJECT.");
        }
        if (valueSubject == null && keySubject == null) {
            if (registry.url != null) {
                throw CliException.usage("--registry needs --schema SUBJECT or --key-schema SUBJECT.");
            }
            return new RecordEncoding(null, null, values.notation());
        }
        try (RegistryConnection connection = registry.open(client)) {
            return new RecordEncoding(
                    encoder(connection.client(), keySubject, keyVersion, keyMessage),
                    encoder(connection.client(), valueSubject, valueVersion, valueMessage),
                    values.notation());
        }
    }

    private static @Nullable SchemaEncoder encoder(
            RegistryClient client, @Nullable String subject, @Nullable Integer version, @Nullable String message) {
        if (subject == null) {
            return null;
        }
        try {
            return SchemaEncoder.of(
                    client, subject, Objects.requireNonNullElse(version, RegistryClient.LATEST), message);
        } catch (IOException e) {
            throw RegistryFailures.explain(e, subject);
        } catch (InvalidSchemaException e) {
            throw CliException.failed(
                    "Cannot use the schema of subject '" + subject + "': " + RegistryFailures.sentence(e.getMessage()),
                    e);
        } catch (SchemaMismatchException e) {
            throw CliException.usage(RegistryFailures.sentence(e.getMessage()), e);
        }
    }
}
