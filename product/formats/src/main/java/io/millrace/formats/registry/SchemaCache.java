package io.millrace.formats.registry;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches and parses schemas by id, and keeps the recently used ones. Unknown ids and failures are kept for some seconds, so that a scan does
 * not ask for each record. A hit skips the registry's ACLs, so users must not share a cache. Safe for any thread; one fetches at a time.
 */
public final class SchemaCache {
    /** In characters of schema text. A parsed schema takes up to 18 times as many bytes, and each request of the console has a cache. */
    static final int WEIGHT_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 1024, 256 << 10, 4 << 20);

    private static final int SUBJECTS_MAX = 1_000;

    /** The lookups without a schema after which {@link #findDoubtful} asks for no further id. */
    private static final int MISSES_MAX = 100;

    static final int ENTRY_WEIGHT = 200;
    static final Duration RETRY_AFTER = Duration.ofSeconds(10);

    /** Saves each request of a search from parsing the same schemas. The key is the text, which only the registry gives to a user. */
    private static final Cache<SchemaText, ParsedSchema> PARSED = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .softValues()
            .maximumWeight(WEIGHT_MAX)
            .<SchemaText, ParsedSchema>weigher((text, _) -> Math.toIntExact(ENTRY_WEIGHT + text.characters()))
            .build();

    private final RegistryClient client;
    private final LongSupplier nanoTime;
    private final @Nullable Supplier<OptionalInt> highestId;
    private int misses;

    /** One segment, because Guava divides the weight among them. Soft, because each of thousands of streams has a cache. */
    private final Cache<SchemaId, Entry> entries = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .softValues()
            .maximumWeight(WEIGHT_MAX)
            .<SchemaId, Entry>weigher((_, entry) -> entry.weight())
            .build();

    private final Cache<String, Latest> latestIds =
            CacheBuilder.newBuilder().maximumSize(SUBJECTS_MAX).build();

    /** The last failure that did not depend on the id. */
    private @Nullable Entry outage;

    /** Has a schema, a failure, or for an unknown id neither. */
    private record Entry(
            @Nullable ParsedSchema schema, @Nullable Exception failure, int weight, long createdNanos) {}

    private record Latest(Optional<SchemaId> id) {}

    public SchemaCache(RegistryClient client) {
        this(client, System::nanoTime);
    }

    SchemaCache(RegistryClient client, LongSupplier nanoTime) {
        this(client, nanoTime, null);
    }

    private SchemaCache(RegistryClient client, LongSupplier nanoTime, @Nullable Supplier<OptionalInt> highestId) {
        this.client = client;
        this.nanoTime = nanoTime;
        this.highestId = highestId;
    }

    /**
     * Returns a cache for one step of a search, which bounds the lookups for integers that begin like an id.
     *
     * @param unrestricted reaches the same registry without the user's ACLs. It is asked only for the highest id, at most once
     */
    public static SchemaCache forSearch(RegistryClient client, RegistryClient unrestricted) {
        return new SchemaCache(client, System::nanoTime, Suppliers.memoize(() -> {
            try {
                return OptionalInt.of(unrestricted.highestId());
            } catch (IOException reportedByTheLookupsIfItIsAnOutage) {
                return OptionalInt.empty();
            }
        }));
    }

    /** Empty unless this cache is for a search, and the registry tells it. */
    public OptionalInt highestId() {
        return highestId == null ? OptionalInt.empty() : highestId.get();
    }

    /** Whether the registry is known to have never assigned an id. */
    public boolean isUnassigned(int id) {
        return id > highestId().orElse(Integer.MAX_VALUE);
    }

    /**
     * As {@link #find}, for the start of eight bytes that may be a 64-bit integer instead. Each such integer can have another id.
     *
     * @throws InvalidSchemaException also if a search has stopped asking
     */
    public synchronized Optional<ParsedSchema> findDoubtful(int number) throws IOException, InvalidSchemaException {
        if (isUnassigned(number)) {
            return Optional.empty();
        }
        var id = new SchemaId.Numeric(number);
        if (highestId != null && misses >= MISSES_MAX && entries.getIfPresent(id) == null) {
            throw new InvalidSchemaException(
                    "It was not requested, because " + MISSES_MAX + " other ids had no readable schema");
        }
        return find(id);
    }

    /** Whether an id has or may have had a schema that this user does not get: a forbidden, unusable or deleted one. */
    public boolean isUnreadable(int id) {
        try {
            return findDoubtful(id).isEmpty() && id <= highestId().orElse(0);
        } catch (IOException | InvalidSchemaException reportedByTheDecoding) {
            return true;
        }
    }

    /**
     * Empty if the registry has no such schema.
     *
     * @throws IOException if the registry cannot be reached, or rejects the request
     * @throws InvalidSchemaException if the registry has the schema, but it cannot be parsed
     */
    public synchronized Optional<ParsedSchema> find(SchemaId id) throws IOException, InvalidSchemaException {
        Entry entry = entries.getIfPresent(id);
        if (entry == null || isExpired(entry)) {
            entry = outage == null || isExpired(outage) ? load(id) : outage;
        }
        return switch (entry.failure()) {
            case IOException failure -> throw failure;
            case InvalidSchemaException failure -> throw failure;
            case null, default -> Optional.ofNullable(entry.schema());
        };
    }

    /**
     * Returns the id that the latest version of a subject had at the first call. Empty if the user can see no such subject.
     *
     * @throws IOException if the registry cannot be reached
     */
    public synchronized Optional<SchemaId> latestId(String subject) throws IOException {
        Latest latest = latestIds.getIfPresent(subject);
        if (latest == null) {
            try {
                int id = client.version(subject, RegistryClient.LATEST, false).id();
                latest = new Latest(Optional.of(new SchemaId.Numeric(id)));
            } catch (RegistryErrorException e) {
                if (!concernsOneSchema(e)) {
                    throw e;
                }
                latest = new Latest(Optional.empty());
            }
            latestIds.put(subject, latest);
        }
        return latest.id();
    }

    private boolean isExpired(Entry entry) {
        return entry.schema() == null && nanoTime.getAsLong() - entry.createdNanos() >= RETRY_AFTER.toNanos();
    }

    private Entry load(SchemaId id) {
        try {
            Optional<SchemaSource> source = client.schema(id);
            if (source.isEmpty()) {
                return keep(id, entry(null, null, 0));
            }
            SchemaText text = client.withImports(source.get());
            ParsedSchema parsed = PARSED.getIfPresent(text);
            if (parsed == null) {
                parsed = SchemaParser.parse(text);
                PARSED.put(text, parsed);
            }
            return keep(id, entry(parsed, null, text.characters()));
        } catch (InvalidSchemaException | IOException e) {
            Entry failed = entry(null, e, String.valueOf(e.getMessage()).length());
            if (e instanceof InvalidSchemaException
                    || (e instanceof RegistryErrorException error && concernsOneSchema(error))) {
                return keep(id, failed);
            }
            outage = failed;
            return failed;
        }
    }

    private static boolean concernsOneSchema(RegistryErrorException error) {
        return error.status() == 403 || error.status() == 404;
    }

    /** Caps the weight, so that the newest entry stays, however large it is. */
    private Entry entry(@Nullable ParsedSchema schema, @Nullable Exception failure, long characters) {
        return new Entry(schema, failure, (int) Math.min(ENTRY_WEIGHT + characters, WEIGHT_MAX), nanoTime.getAsLong());
    }

    private Entry keep(SchemaId id, Entry entry) {
        misses += entry.schema() == null ? 1 : 0;
        entries.put(id, entry);
        return entry;
    }
}
