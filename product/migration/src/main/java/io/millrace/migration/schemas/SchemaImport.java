package io.millrace.migration.schemas;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.formats.schema.JsonProblems;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.cluster.TransferReport;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.ClusterRegistry;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the pages of an export to the registry of the target. Existing versions stay, so any part can be repeated. Used by one thread. */
public final class SchemaImport {
    private static final JsonMapper JSON = new JsonMapper();

    /** The source may have assigned further ids after it was last read, and clients and other systems still have them. */
    private static final int SKIPPED_IDS_MIN = 1_000;

    /** Below the ids that the source skips to after a restart. */
    private static final int SKIPPED_IDS_MAX = 4_000;

    /** The primary itself skips ids with each restore, also while its standby cannot reach it. */
    private static final int SKIPPED_IDS_OF_STANDBY = 100_000;

    private final RegistryClient target;
    private final Consumer<String> warnings;
    private final Purpose purpose;

    /** Random unless this is a standby, because another cluster may have been restored from the same backup, and have assigned ids. */
    private final int skippedIds;

    /** Whether the source has deleted it, for each version so far. */
    private final Map<Version, Boolean> versions = new HashMap<>();

    private long added;

    /** Decides what is copied besides versions. */
    public enum Purpose {
        /** Compatibility levels, modes and later deletions. */
        RESTORE_CLUSTER,
        /** Nothing, because the target may be in use. */
        RESTORE_TOPICS,
        /** Compatibility levels and later deletions. No modes: the source may be read-only for the move. */
        MIGRATE,
        /** All settings and later deletions. See {@link SchemaMirror}. */
        STANDBY
    }

    /** A page in a backup or a restore point. */
    public interface SavedPage {
        String read() throws IOException;
    }

    record Version(String subject, int number) {
        /** @param json a version or a reference */
        static Version of(JsonNode json) {
            return new Version(
                    json.path("subject").asText(), json.path("version").asInt());
        }
    }

    public SchemaImport(ClusterLogs target, Purpose purpose, TransferWarnings warnings) {
        this(new ClusterRegistry(target), purpose, warnings::add);
    }

    SchemaImport(RegistryTransport target, Purpose purpose, Consumer<String> warnings) {
        this.target = new RegistryClient(target);
        this.purpose = purpose;
        this.skippedIds = purpose == Purpose.STANDBY
                ? SKIPPED_IDS_OF_STANDBY
                : ThreadLocalRandom.current().nextInt(SKIPPED_IDS_MIN, SKIPPED_IDS_MAX);
        this.warnings = warnings;
    }

    public static SchemaImport forRestore(ClusterLogs target, TopicSelection selection, TransferWarnings warnings) {
        return new SchemaImport(
                target, selection.isWholeCluster() ? Purpose.RESTORE_CLUSTER : Purpose.RESTORE_TOPICS, warnings);
    }

    /** @throws MigrationException if the target has conflicting schemas. Changes nothing */
    public void check(List<SavedPage> pages) {
        for (SavedPage page : pages) {
            check(read(page));
        }
    }

    void check(String page) {
        send("dryRun=true", independentPart(parse(page)));
    }

    /** Leaves out the versions that need an earlier page, which a dry run has not imported. */
    private static ObjectNode independentPart(ObjectNode page) {
        Set<Version> kept = new HashSet<>();
        Set<Integer> ids = new HashSet<>();
        ArrayNode independent = JSON.createArrayNode();
        for (JsonNode entry : page.path("versions")) {
            int id = entry.path("id").asInt();
            if (entry.has("schema")
                    ? entry.path("references").valueStream().map(Version::of).allMatch(kept::contains)
                    : ids.contains(id)) {
                kept.add(Version.of(entry));
                ids.add(id);
                independent.add(entry);
            }
        }
        return page.set("versions", independent);
    }

    public void restore(List<SavedPage> pages) {
        pages.forEach(page -> add(read(page)));
    }

    private static String read(SavedPage page) {
        try {
            return page.read();
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot read the saved schemas: " + e.getMessage() + ". Run the command again to continue.", e);
        }
    }

    void add(String page) {
        add(parse(page));
    }

    void add(ObjectNode page) {
        added += write(page, false).path("imported").asLong();
        for (JsonNode entry : page.path("versions")) {
            versions.put(Version.of(entry), entry.path("deleted").asBoolean());
        }
    }

    /**
     * Imports a page without remembering its versions, and returns the response.
     *
     * @param force whether an id can get another schema
     */
    JsonNode write(ObjectNode page, boolean force) {
        int highestId = Math.max(
                page.path("highestId").asInt(),
                page.path("versions")
                        .valueStream()
                        .mapToInt(entry -> entry.path("id").asInt())
                        .max()
                        .orElse(0));
        if ((highestId > 0 || purpose == Purpose.STANDBY) && highestId < Integer.MAX_VALUE / 2) {
            page.put(
                    "highestId",
                    highestId + skippedIds); // in the same write, so that an interruption cannot separate them
        }
        JsonNode result = send("force=" + force, page);
        result.path("warnings").forEach(warning -> warnings.accept(warning.asText()));
        return result;
    }

    /** Returns empty for a version that was not imported yet. */
    Optional<Boolean> isDeleted(Version version) {
        return Optional.ofNullable(versions.get(version));
    }

    ObjectNode parse(String page) {
        try {
            ObjectNode parsed = JSON.readValue(page, ObjectNode.class);
            return switch (purpose) {
                case RESTORE_CLUSTER, STANDBY -> parsed;
                case RESTORE_TOPICS -> parsed.without(List.of("configs", "modes"));
                case MIGRATE -> parsed.without("modes");
            };
        } catch (JsonProcessingException e) {
            throw new MigrationException("A page of the schemas is not JSON: " + JsonProblems.describe(e), e);
        }
    }

    private JsonNode send(String option, ObjectNode page) {
        String query = '?'
                + option
                + switch (purpose) {
                    case RESTORE_TOPICS -> "&keepExisting=true";
                    case STANDBY -> '&' + RegistryRequest.AS_STANDBY + "=true";
                    case RESTORE_CLUSTER, MIGRATE -> "";
                };
        try {
            return target.send(new RegistryRequest("POST", "/millrace/import" + query, page.toString()));
        } catch (IOException e) {
            throw purpose == Purpose.STANDBY
                    ? RegistryUnavailableException.orRefusal("copy the schemas to the standby", e, adviceForStandby(e))
                    : RegistryUnavailableException.orRefusal("copy the schemas to the target", e, advice(e));
        }
    }

    static boolean isConflict(@Nullable Throwable failure) {
        return hasCode(failure, RegistryErrorException.IMPORT_CONFLICT);
    }

    /** An import works in any mode, so only a limit of the registry or of a team does not permit it. */
    static boolean isFull(@Nullable Throwable failure) {
        return hasCode(failure, RegistryErrorException.NOT_PERMITTED);
    }

    private static boolean hasCode(@Nullable Throwable failure, int errorCode) {
        return failure instanceof RegistryErrorException error && error.errorCode() == errorCode;
    }

    private static String adviceForStandby(IOException refusal) {
        if (isConflict(refusal)) {
            return "This cluster would misread copied records. Back it up, start it with empty data directories, and make it the standby again. "
                    + "A cluster that was never part of this pair can instead delete its own schema permanently, if no record needs it.";
        }
        return isFull(refusal)
                ? "To make room in a standby, delete subjects permanently on the primary. Wait until 'millrace schema list' in the standby no longer shows them, "
                        + "and then delete them permanently there too, because the standby only soft-deletes them."
                : "Run 'millrace doctor' in the standby.";
    }

    private static String advice(IOException refusal) {
        return isConflict(refusal)
                ? "The target could decode the copied records with its own schemas, which gives wrong values. Copy them to a cluster without schemas instead, such as a new one. "
                        + "Only for topics whose records have no schema ids, choose them with --topic and add --no-schemas."
                : "Correct that and run the command again, or leave the schemas out with --no-schemas.";
    }

    public boolean isEmpty() {
        return versions.isEmpty();
    }

    public void addTo(TransferReport report) {
        if (!isEmpty()) {
            report.add(String.format(
                    Locale.ROOT, "Schema versions: %,d, of which %,d were new in the target.", versions.size(), added));
        }
        report.put("schemaVersions", versions.size());
    }
}
