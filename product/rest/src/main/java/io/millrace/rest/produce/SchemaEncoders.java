package io.millrace.rest.produce;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.protocol.ForwardedUser;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Finds schemas as the user of a request, and remembers them for that user for a moment. Its methods block. Safe for any thread. */
public final class SchemaEncoders {
    /** Stands for an id that is not given. */
    public static final int NO_ID = -1;

    private static final int ENTRY_WEIGHT = 500;

    private final Cache<Key, SchemaEncoder> recent = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .expireAfterWrite(Duration.ofSeconds(1))
            .maximumWeight(Runtime.getRuntime().maxMemory() / 1024)
            .softValues()
            .<Key, SchemaEncoder>weigher((_, encoder) ->
                    ENTRY_WEIGHT + encoder.version().source().text().length())
            .build();

    /**
     * A schema by its id, or else by its source, which is registered, or else by its version.
     *
     * @param message of a Protobuf schema; null for the first
     */
    public record Choice(
            String subject,
            int version,
            int id,
            @Nullable SchemaSource source,
            @Nullable String message) {}

    private record Key(ForwardedUser user, Choice choice) {}

    public SchemaEncoder find(RestCall call, Choice choice) {
        try {
            return recent.get(new Key(call.requests().identity(), choice), () -> load(call.registry(), choice));
        } catch (ExecutionException | UncheckedExecutionException e) {
            throw RestException.of(Objects.requireNonNull(e.getCause()));
        }
    }

    private static SchemaEncoder load(RegistryClient registry, Choice choice)
            throws IOException, InvalidSchemaException, SchemaMismatchException {
        SchemaSource source = choice.source();
        int id = choice.id();
        if (id != NO_ID) {
            source = registry.schema(new SchemaId.Numeric(id))
                    .orElseThrow(() -> new RestException(422, "The registry has no schema with the id " + choice.id()));
        } else if (source == null) {
            return SchemaEncoder.of(registry, choice.subject(), choice.version(), choice.message());
        } else {
            Optional<VersionedSchema> known = registry.lookUp(choice.subject(), source, false);
            if (known.isPresent()) {
                return SchemaEncoder.of(registry, known.get(), choice.message());
            }
            id = registry.register(choice.subject(), source, false);
            source = registry.schema(new SchemaId.Numeric(id)).orElse(source); // it can have inherited rules
        }
        return SchemaEncoder.of(
                registry,
                new VersionedSchema(choice.subject(), RegistryClient.LATEST, id, null, source, Set.of()),
                choice.message());
    }

    /** Encodes JSON for the next record of a request. */
    public static byte[] encode(Upload upload, SchemaEncoder encoder, ByteBuffer json, InputNotation notation) {
        upload.useTreeOf(json.remaining());
        try {
            return encoder.encode(
                    StandardCharsets.UTF_8.newDecoder().decode(json).toString(), notation);
        } catch (CharacterCodingException | SchemaMismatchException e) {
            throw new RestException(
                    422,
                    "Record " + (upload.records().size() + 1) + " does not fit the schema of "
                            + encoder.version().subject() + ". "
                            + (e instanceof SchemaMismatchException ? e.getMessage() : "It is not valid UTF-8"));
        }
    }
}
