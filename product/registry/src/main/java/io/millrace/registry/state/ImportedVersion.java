package io.millrace.registry.state;

import io.millrace.registry.state.RegistryRecord.SchemaAdded;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A version whose id comes from another registry.
 *
 * @param version with the number 0 for the subject's next one, and the timestamp 0 for the present time
 * @param guid null to derive one
 * @param content null if the registry has the id already
 */
public record ImportedVersion(
        SubjectVersion version,
        @Nullable UUID guid,
        @Nullable SchemaContent content) {
    /**
     * Adds the version, unless the registry has it. Soft-deletes it if the other registry has.
     *
     * @param force allows the id of another schema that was permanently deleted, and other references to the same schemas
     * @return the version that was added, or that the registry had before
     * @throws RegistryException with IMPORT_CONFLICT if the id, the GUID or the version stands for another schema
     */
    public SubjectVersion apply(Changes changes, boolean force) {
        if (force) {
            takeReferences(changes);
        }
        RegistryState state = changes.state();
        Optional<StoredSchema> known = state.schema(version.id());
        known.ifPresent(schema -> requireSame(state, schema));
        Subject subject = state.subject(version.subject());
        SubjectVersion existing = version.version() == 0
                ? state.versionsWithIdIn(subject.name(), version.id())
                        .filter(same -> !same.deleted())
                        .findFirst()
                        .orElse(null)
                : subject.versions().get(version.version());
        if (existing != null) {
            if (existing.id() != version.id()) {
                throw conflict("that version has the id " + existing.id()
                        + " here. Delete it permanently, or use an empty registry.");
            }
            if (version.deleted() && !existing.deleted()) {
                changes.add(new VersionSet(existing.softDeleted()));
            }
            return existing;
        }
        if (known.isEmpty()) {
            addSchema(changes, force);
        }
        SubjectVersion added = new SubjectVersion(
                subject.name(),
                version.version() == 0 ? subject.nextVersion() : version.version(),
                version.id(),
                version.deleted(),
                version.timestampMs() == 0 ? changes.nowMs() : version.timestampMs());
        changes.add(new VersionSet(added));
        return added;
    }

    /**
     * The same in a standby, in which the references of a schema can have moved.
     *
     * @param replaces whether the schemas that have this id or GUID with another meaning are deleted permanently, as the primary has done
     * @param warnings gets a sentence for each of those
     */
    public SubjectVersion applyInStandby(Changes changes, boolean replaces, Consumer<String> warnings) {
        takeReferences(changes);
        if (replaces) {
            contradicting(changes.state()).forEach(id -> Mirroring.drop(changes, id, warnings));
        }
        try {
            return apply(changes, replaces);
        } catch (RegistryException e) {
            // The advice for other imports does not fit a standby.
            throw e.error() != ErrorCode.IMPORT_CONFLICT
                    ? e
                    : new RegistryException(
                            e.error(),
                            "The primary has the id " + version.id() + " for " + version.label()
                                    + ", but that id or its GUID belongs to another schema here, or did so before a permanent deletion.",
                            e);
        }
    }

    private List<Integer> contradicting(RegistryState state) {
        SchemaContent wanted = content;
        UUID wantedGuid = guid;
        if (wanted == null || wantedGuid == null) {
            return List.of();
        }
        return Stream.concat(
                        state.schema(version.id()).stream()
                                .filter(known -> hasOtherContent(known) || hasOtherGuid(known)),
                        othersWithGuid(state, wantedGuid, wanted))
                .map(StoredSchema::id)
                .toList();
    }

    private boolean hasOtherContent(StoredSchema known) {
        return content != null && !known.content().isSameAs(content);
    }

    private boolean hasOtherGuid(StoredSchema known) {
        return guid != null && !guid.equals(known.guid());
    }

    private static Stream<StoredSchema> othersWithGuid(RegistryState state, UUID guid, SchemaContent content) {
        return state.schemasWithGuid(guid).filter(other -> !mayShareGuid(state, other.content(), content));
    }

    /** A standby has moved the references of a schema that its primary has deleted, and then restored from a backup. */
    private void takeReferences(Changes changes) {
        SchemaContent wanted = content;
        RegistryState state = changes.state();
        if (wanted != null) {
            state.schema(version.id())
                    .filter(known -> known.guid().equals(guid)
                            && !known.content().isSameAs(wanted)
                            && mayShareGuid(state, known.content(), wanted))
                    .ifPresent(
                            known -> changes.add(new SchemaAdded(new StoredSchema(known.id(), known.guid(), wanted))));
        }
    }

    private void requireSame(RegistryState state, StoredSchema known) {
        if (hasOtherContent(known)) {
            String user = state.versionsWithId(known.id(), "")
                    .findFirst()
                    .orElseThrow()
                    .label();
            throw conflict("the id belongs to another schema here, that of " + user
                    + ". The text, the references, the metadata or the rules differ. Use an empty registry.");
        }
        if (hasOtherGuid(known)) {
            throw conflict("the id has the GUID " + known.guid() + " here, not " + guid + ". Use an empty registry.");
        }
    }

    private void addSchema(Changes changes, boolean force) {
        SchemaContent added = content;
        if (added == null) {
            throw conflict("the field 'schema' is missing, and no schema has this id. Import the earlier pages first.");
        }
        RegistryState state = changes.state();
        UUID derived = Registration.guid(state, added);
        UUID chosen = guid == null ? derived : guid;
        if (othersWithGuid(state, chosen, added).findAny().isPresent()) {
            throw conflict("the GUID " + chosen + " belongs to another schema here. Use an empty registry.");
        }
        StoredSchema unused = state.schemaIndex().byId().get(version.id());
        UUID before = unused == null
                ? state.schemaIndex().retired().get(version.id())
                : unused.content().fingerprint();
        if (before != null && !force && !new RetiredId(version.id(), before).matches(state, chosen, added)) {
            throw conflict(
                    "the id belonged to another schema here, which was permanently deleted. Use an empty registry. If no record has "
                            + "the id, you can also add force=true to the request, and then restart the brokers and clients, which cache ids.");
        }
        changes.reserveIds(version.id());
        changes.add(new SchemaAdded(new StoredSchema(version.id(), chosen, added)));
    }

    /** A standby can keep a schema whose references have moved to other subjects, beside one with the former references. */
    private static boolean mayShareGuid(RegistryState state, SchemaContent one, SchemaContent other) {
        return one.isSameAs(other)
                || (!one.references().equals(other.references())
                        && Registration.referencedGuids(state, one).equals(Registration.referencedGuids(state, other)));
    }

    private RegistryException conflict(String reason) {
        String what = version.version() == 0 ? Settings.label(version.subject()) : version.label();
        return new RegistryException(
                ErrorCode.IMPORT_CONFLICT, "Cannot import " + what + " with id " + version.id() + ": " + reason);
    }
}
