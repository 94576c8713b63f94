package io.millrace.registry.state;

import io.millrace.registry.state.RegistryRecord.ConfigSet;
import io.millrace.registry.state.RegistryRecord.ModeSet;
import io.millrace.registry.state.RegistryRecord.SchemaRemoved;
import io.millrace.registry.state.RegistryRecord.SchemaRetired;
import io.millrace.registry.state.RegistryRecord.VersionRemoved;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Deletes versions and subjects: first softly, which keeps their schemas readable by id, and then permanently. */
public final class Deletions {
    /** Bounds the memory of deleted ids. The lowest are forgotten first; even then only an import can use them again. */
    static final int RETIRED_MAX = 50_000;

    private Deletions() {}

    /** @return the numbers of the deleted versions */
    public static List<Integer> deleteSubject(Changes changes, String name, boolean permanent) {
        Subject subject = changes.state().subject(name);
        if (!Companions.owner(name).equals(name) && !subject.exists(permanent)) {
            return List.of(); // a client that deletes each listed subject has deleted this one with its owner
        }
        if (!subject.exists(true)) {
            throw RegistryException.subjectNotFound(name);
        }
        if (permanent && subject.exists(false)) {
            throw new RegistryException(
                    ErrorCode.SUBJECT_NOT_SOFT_DELETED,
                    "Subject '" + name + "' is not soft-deleted. Delete it without permanent=true first.");
        }
        if (!permanent && !subject.exists(false)) {
            throw new RegistryException(
                    ErrorCode.SUBJECT_SOFT_DELETED,
                    "Subject '" + name + "' was soft deleted. Add permanent=true to delete it permanently.");
        }
        delete(changes, name, subject.newestFirst(permanent).toList(), permanent);
        return subject.oldestFirst(permanent).map(SubjectVersion::version).toList();
    }

    /**
     * @param number may be {@link SubjectVersion#LATEST}
     * @return the number of the deleted version
     */
    public static int deleteVersion(Changes changes, String name, int number, boolean permanent) {
        SubjectVersion version =
                changes.state().subject(name).version(number, permanent || number != SubjectVersion.LATEST);
        if (permanent && !version.deleted()) {
            throw new RegistryException(
                    ErrorCode.VERSION_NOT_SOFT_DELETED,
                    "Cannot delete " + version.label()
                            + " permanently: it is not soft-deleted. Delete it without permanent=true first.");
        }
        if (!permanent && version.deleted()) {
            throw new RegistryException(
                    ErrorCode.VERSION_SOFT_DELETED,
                    "Cannot delete " + version.label()
                            + ": it was soft deleted. Add permanent=true to delete it permanently.");
        }
        delete(changes, name, List.of(version), permanent);
        return version.version();
    }

    private static void delete(Changes changes, String name, List<SubjectVersion> named, boolean permanent) {
        RegistryState before = changes.state();
        before.settings().requireWritable(Companions.owner(name));
        if (permanent) {
            named.forEach(version -> Companions.requireNoLiveOwner(before, version));
        }
        List<SubjectVersion> versions = named.stream()
                .flatMap(version -> Companions.with(before, version))
                .toList();
        Set<SubjectVersion> deleted = Set.copyOf(versions);
        versions.forEach(version -> requireUnreferenced(before, version, deleted, permanent));
        for (SubjectVersion version : versions) {
            if (permanent) {
                changes.add(new VersionRemoved(version.subject(), version.version()));
                retireIfUnused(changes, before.schemaOf(version));
            } else {
                changes.add(new VersionSet(version.softDeleted()));
            }
        }
        if (!changes.state().subject(name).exists(true)) {
            if (before.settings().configs().containsKey(name)) {
                changes.add(new ConfigSet(name, null));
            }
            // An import often starts by clearing the subject, and needs its mode afterwards.
            if (before.settings().modes().getOrDefault(name, Mode.IMPORT) != Mode.IMPORT) {
                changes.add(new ModeSet(name, null));
            }
        }
    }

    /** A soft-deleted schema is still read by its id, so it needs its references until it is permanently deleted. */
    private static void requireUnreferenced(
            RegistryState state, SubjectVersion version, Set<SubjectVersion> deleted, boolean permanent) {
        Optional<SubjectVersion> referrer = state.referrers(version)
                .filter(other -> (permanent || !other.deleted()) && !deleted.contains(other))
                .findFirst();
        if (referrer.isPresent()) {
            throw new RegistryException(
                    ErrorCode.REFERENCE_EXISTS,
                    "Cannot delete " + version.label() + ": the schema with id "
                            + referrer.get().id() + " has a reference to it. Delete the versions with that id "
                            + (permanent ? "permanently " : "") + "first.");
        }
    }

    static void retireIfUnused(Changes changes, StoredSchema schema) {
        if (!changes.state().isUsed(schema)) {
            TreePMap<Integer, UUID> retired = changes.state().schemaIndex().retired();
            if (retired.size() >= RETIRED_MAX) {
                changes.add(new SchemaRemoved(retired.firstKey()));
            }
            changes.add(new SchemaRetired(schema.id(), RetiredId.markOf(schema)));
        }
    }

    /**
     * Removes schemas without a version, which an interrupted write leaves. Also removes versions without a schema: a replica has them
     * if their tombstones were compacted away while it was offline.
     */
    static void removeLeftovers(Changes changes) {
        RegistryState loaded = changes.state();
        for (SubjectVersion version : loaded.subjectIndex().byId()) {
            if (!loaded.schemaIndex().byId().containsKey(version.id())) {
                changes.add(new VersionRemoved(version.subject(), version.version()));
            }
        }
        loaded.schemaIndex().byId().values().forEach(schema -> retireIfUnused(changes, schema));
    }
}
