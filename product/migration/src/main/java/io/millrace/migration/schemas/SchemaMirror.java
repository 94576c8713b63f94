package io.millrace.migration.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.millrace.formats.registry.ImportPages;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.migration.MigrationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives the registry of a standby the versions, compatibility levels and modes of its primary. A version that the primary lacks is only soft-deleted, because
 * the standby can still have records with its id. The primary in turn learns the ids that only the standby has used. Used by one thread.
 */
public final class SchemaMirror {
    private static final int REMOVALS_PER_PAGE = 2_000;

    /** Even an empty primary is copied once, because the standby may have schemas of its own. */
    private static final long NO_REVISION = -1;

    private final RegistryClient source;
    private final SchemaImport target;
    private final RegistryClient own;

    private final Consumer<String> warnings;

    /** The ids that the primary has or has had. */
    private final Set<Integer> idsOfPrimary = new HashSet<>();

    private List<String> refusedVersions = List.of();

    /** The standby's revision when the primary was last offered its schemas. */
    private long offeredRevision = NO_REVISION;

    /** The primary's revision up to which the standby has its deletions. A full standby has them without the new versions. */
    private long deletionsRevision = NO_REVISION;

    private long copiedRevision = NO_REVISION;
    private int highestIdOfPrimary;
    private int highestUsedId;

    /**
     * A version or a setting.
     *
     * @param removalList the list of an import in which it is removed
     * @param version 0 for a setting, like the id
     */
    private record Entry(String removalList, String subject, int version, int id, boolean isDeleted) {
        ObjectNode removal() {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            if (!subject.isEmpty()) {
                json.put("subject", subject);
            }
            return version == 0
                    ? json
                    : json.put("version", version).put("id", id).put("deleted", true);
        }
    }

    public SchemaMirror(RegistryTransport primary, RegistryTransport standby, Consumer<String> warnings) {
        this.source = new RegistryClient(primary);
        this.target = new SchemaImport(standby, SchemaImport.Purpose.STANDBY, warnings);
        this.own = new RegistryClient(standby);
        this.warnings = warnings;
    }

    /**
     * Changes nothing.
     *
     * @throws MigrationException if an id stands for different schemas in the two clusters. The standby would misread the records that it copies
     */
    public void check() {
        if (readStandby(_ -> List.of()).isPresent()) {
            var _ = readPrimary(RegistryExport.EMPTY_REVISION, page -> {
                target.check(page);
                return List.of();
            });
        }
    }

    /**
     * Lets each cluster skip the ids that the other one has used. A link does that with its first copy, but either cluster can assign an id before
     * that: the primary at any time, and the standby after a forced promotion.
     */
    public void separateIds() {
        write(ImportPages.reserving(counters(source, "primary", NO_REVISION).highestId()), false);
        reserveInPrimary();
    }

    /** Whether {@link #copyChanges} would find a change. Changes no registry. */
    public boolean hasChanges() {
        return isOfferOutdated() || counters(source, "primary", copiedRevision).revision() != copiedRevision;
    }

    /** The schemas that the primary has refused may have been deleted in the standby. */
    private boolean isOfferOutdated() {
        return !refusedVersions.isEmpty()
                && counters(own, "standby", offeredRevision).revision() != offeredRevision;
    }

    /** Returns labels of the versions that only the standby has, because the primary did not take them at the last copy. */
    public List<String> refusedVersions() {
        return refusedVersions;
    }

    private static RegistryExport.Counters counters(RegistryClient registry, String cluster, long knownRevision) {
        try {
            return RegistryExport.counters(registry, knownRevision);
        } catch (IOException e) {
            throw unreadable(cluster, e);
        }
    }

    /** Whether a failure of {@link #copyChanges} means that an id stands for different schemas in the two clusters. */
    public static boolean isConflict(MigrationException failure) {
        return SchemaImport.isConflict(failure.getCause());
    }

    /**
     * Returns whether there was a change to copy.
     *
     * @param replaces whether the primary's schema replaces another one under the same id. Otherwise that is refused as a {@link #isConflict conflict}
     */
    public boolean copyChanges(boolean replaces) {
        Optional<RegistryExport<List<Entry>>> export = copyVersions(replaces);
        if (export.isPresent()) {
            followDeletions(export.get());
            copiedRevision = export.get().revision();
            return true;
        }
        boolean isOutdated = isOfferOutdated();
        if (isOutdated) {
            var _ = offerOwnVersions();
        }
        return isOutdated;
    }

    /** Returns empty if the primary has not changed. */
    private Optional<RegistryExport<List<Entry>>> copyVersions(boolean replaces) {
        try {
            return readPrimary(copiedRevision, text -> {
                ObjectNode page = target.parse(text);
                write(page, replaces);
                return entries(page);
            });
        } catch (MigrationException e) {
            if (SchemaImport.isFull(e.getCause())) {
                // An operator can remove only soft-deleted versions from a standby to make room.
                readPrimary(deletionsRevision, text -> entries(target.parse(text)))
                        .ifPresent(this::followDeletions);
            }
            throw e;
        }
    }

    private void followDeletions(RegistryExport<List<Entry>> ofPrimary) {
        Set<Entry> wanted = new HashSet<>();
        ofPrimary.pages().forEach(wanted::addAll);
        wanted.forEach(entry -> idsOfPrimary.add(entry.id()));
        reserveInPrimary();
        remove(offerOwnVersions().stream()
                .filter(entry -> !entry.isDeleted() && !wanted.contains(entry))
                .toList());
        deletionsRevision = ofPrimary.revision();
    }

    private void write(ObjectNode pageOfPrimary, boolean replaces) {
        highestIdOfPrimary = pageOfPrimary.path("highestId").asInt(highestIdOfPrimary);
        highestUsedId = target.write(pageOfPrimary, replaces)
                .path(RegistryRequest.HIGHEST_USED_ID)
                .asInt();
    }

    private static List<Entry> entries(JsonNode page) {
        List<Entry> entries = new ArrayList<>();
        page.path("versions").valueStream().forEach(version -> entries.add(entry("versions", version)));
        page.path("configs").forEach(config -> entries.add(entry("removedConfigs", config)));
        page.path("modes").forEach(mode -> entries.add(entry("removedModes", mode)));
        return entries;
    }

    private static Entry entry(String removalList, JsonNode json) {
        return new Entry(
                removalList,
                json.path("subject").asText(""),
                json.path("version").asInt(),
                json.path("id").asInt(),
                json.path("deleted").asBoolean());
    }

    /** Offers the primary the versions whose ids it does not know. Returns all that the standby has. */
    private List<Entry> offerOwnVersions() {
        var lost = new LostVersions(source, idsOfPrimary, warnings);
        Optional<RegistryExport<List<Entry>>> ofStandby = readStandby(text -> {
            ObjectNode page = target.parse(text);
            lost.offer(page);
            return entries(page);
        });
        offeredRevision = ofStandby.map(RegistryExport::revision).orElse(RegistryExport.EMPTY_REVISION);
        idsOfPrimary.addAll(lost.settledIds());
        refusedVersions = lost.refusedVersions();
        return ofStandby.stream()
                .flatMap(export -> export.pages().stream())
                .flatMap(List::stream)
                .toList();
    }

    private void remove(List<Entry> entries) {
        for (List<Entry> part : Lists.partition(entries, REMOVALS_PER_PAGE)) {
            ObjectNode page = JsonNodeFactory.instance.objectNode();
            part.forEach(entry -> page.withArrayProperty(entry.removalList()).add(entry.removal()));
            var _ = target.write(page, false);
        }
    }

    /** This cluster may have assigned ids before the link, or while both were primaries. Clients remember them, so the primary must not give them to other schemas. */
    private void reserveInPrimary() {
        try {
            if (highestUsedId > highestIdOfPrimary) {
                // This cluster comes first, so that it stays ahead.
                var _ = target.write(ImportPages.reserving(highestUsedId), false);
                var _ = source.send(new RegistryRequest(
                        "POST",
                        "/millrace/import",
                        ImportPages.reserving(highestUsedId).toString()));
            }
        } catch (IOException e) {
            throw RegistryUnavailableException.orRefusal(
                    "reserve the standby's schema ids in the primary", e, "Run 'millrace doctor' there.");
        }
    }

    private Optional<RegistryExport<List<Entry>>> readPrimary(
            long knownRevision, RegistryExport.PageSink<List<Entry>> sink) {
        try {
            return RegistryExport.read(source, knownRevision, true, sink);
        } catch (IOException e) {
            throw unreadable("primary", e);
        }
    }

    private Optional<RegistryExport<List<Entry>>> readStandby(RegistryExport.PageSink<List<Entry>> sink) {
        try {
            return RegistryExport.read(own, RegistryExport.EMPTY_REVISION, sink);
        } catch (IOException e) {
            throw unreadable("standby", e);
        }
    }

    private static RuntimeException unreadable(String cluster, IOException failure) {
        return RegistryUnavailableException.orRefusal(
                "read the schemas of the " + cluster, failure, "Run 'millrace doctor' there.");
    }
}
