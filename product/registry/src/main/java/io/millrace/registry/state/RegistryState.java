package io.millrace.registry.state;

import io.millrace.formats.schema.SchemaReference;
import io.millrace.registry.state.RegistryRecord.ConfigSet;
import io.millrace.registry.state.RegistryRecord.Counters;
import io.millrace.registry.state.RegistryRecord.ModeSet;
import io.millrace.registry.state.RegistryRecord.SchemaAdded;
import io.millrace.registry.state.RegistryRecord.SchemaRemoved;
import io.millrace.registry.state.RegistryRecord.SchemaRetired;
import io.millrace.registry.state.RegistryRecord.VersionRemoved;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A snapshot of the registry. Immutable; it shares its trees with the snapshots before and after it. Look-ups take logarithmic time. */
public final class RegistryState {
    public static final RegistryState EMPTY =
            new RegistryState(new Counters(0, 0), SchemaIndex.EMPTY, SubjectIndex.EMPTY, Settings.EMPTY);

    private final Counters counters;
    private final SchemaIndex schemas;
    private final SubjectIndex subjects;
    private final Settings settings;

    private RegistryState(Counters counters, SchemaIndex schemas, SubjectIndex subjects, Settings settings) {
        this.counters = counters;
        this.schemas = schemas;
        this.subjects = subjects;
        this.settings = settings;
    }

    RegistryState apply(RegistryRecord record) {
        return switch (record) {
            case Counters next -> new RegistryState(next, schemas, subjects, settings);
            case SchemaAdded(StoredSchema schema) -> with(schemas.put(schema));
            case SchemaRetired(int id, UUID fingerprint) -> with(schemas.retire(id, fingerprint));
            case SchemaRemoved(int id) -> with(schemas.remove(id));
            case VersionSet(SubjectVersion version) -> with(subjects.put(version));
            case VersionRemoved(String subject, int version) -> with(subjects.remove(subject, version));
            case ConfigSet(String subject, SubjectConfig config) -> with(settings.withConfig(subject, config));
            case ModeSet(String subject, Mode mode) -> with(settings.withMode(subject, mode));
        };
    }

    private RegistryState with(SchemaIndex next) {
        return new RegistryState(counters, next, subjects, settings);
    }

    private RegistryState with(SubjectIndex next) {
        return new RegistryState(counters, schemas, next, settings);
    }

    private RegistryState with(Settings next) {
        return new RegistryState(counters, schemas, subjects, next);
    }

    /** The highest id that a schema has ever had. */
    public int highestId() {
        return counters.highestId();
    }

    /** Above {@link #highestId} if the counters of a write are lost, and its other records are not. */
    int highestKnownId() {
        return Math.max(highestId(), highestUsedId());
    }

    /** The highest id that a schema has or had. Ids that are only reserved do not count. */
    public int highestUsedId() {
        int stored = schemas.byId().isEmpty() ? 0 : schemas.byId().lastKey();
        int retired = schemas.retired().isEmpty() ? 0 : schemas.retired().lastKey();
        return Math.max(stored, retired);
    }

    /** The number of a subject's next version. Skips lost versions that other schemas refer to, whose meaning would change. */
    int nextVersion(String subject) {
        int number = subject(subject).nextVersion();
        while (number < Integer.MAX_VALUE
                && schemas.referring(subject, number).findAny().isPresent()) {
            number++;
        }
        return number;
    }

    /** Identifies a committed state, also on another leader. */
    public long revision() {
        return counters.revision();
    }

    public Settings settings() {
        return settings;
    }

    /** A subject; without versions if there is none of this name. */
    public Subject subject(String name) {
        return subjects.subject(name);
    }

    /** The subjects with this prefix in the order of their names, including soft-deleted ones. */
    public Stream<Subject> subjects(String prefix) {
        return subjects.byName().tailMap(prefix, true).values().stream()
                .takeWhile(subject -> subject.name().startsWith(prefix));
    }

    /** The versions that have an id, in the order of their subjects, including soft-deleted ones. */
    public Stream<SubjectVersion> versionsWithId(int id, String subjectPrefix) {
        return subjects.withId(id, subjectPrefix);
    }

    /** The versions of one subject that have an id, oldest first, including soft-deleted ones. */
    public Stream<SubjectVersion> versionsWithIdIn(String subject, int id) {
        return subjects.withId(id, subject)
                .takeWhile(version -> version.subject().equals(subject));
    }

    public Optional<StoredSchema> schema(int id) {
        return Optional.ofNullable(schemas.byId().get(id)).filter(this::isUsed);
    }

    public StoredSchema schemaOf(SubjectVersion version) {
        return Objects.requireNonNull(schemas.byId().get(version.id()), version::label);
    }

    /** The schemas with a GUID. Only an import can give one content several ids. */
    public Stream<StoredSchema> schemasWithGuid(UUID guid) {
        return schemasWithHash(guid).filter(schema -> schema.guid().equals(guid));
    }

    /** The schemas that have this value as their GUID or one of their fingerprints, by ascending id. */
    public Stream<StoredSchema> schemasWithHash(UUID hash) {
        return schemas.withHash(hash).filter(this::isUsed);
    }

    /** The versions whose schemas refer to this one directly, by ascending id, including soft-deleted ones. */
    public Stream<SubjectVersion> referrers(SubjectVersion version) {
        return schemas.referring(version.subject(), version.version()).flatMap(id -> versionsWithId(id, ""));
    }

    /**
     * The target of a reference, which may be soft-deleted.
     *
     * @throws RegistryException if it does not exist
     */
    public SubjectVersion resolve(SchemaReference reference) {
        SubjectVersion version = subject(reference.subject()).versions().get(reference.version());
        if (version == null) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "Invalid schema: the reference '" + reference.name() + "' names "
                            + SubjectVersion.label(reference.subject(), reference.version())
                            + ", which does not exist. Register it first.");
        }
        return version;
    }

    /** A write of several batches can end between a schema and its first or last version. */
    boolean isUsed(StoredSchema schema) {
        return versionsWithId(schema.id(), "").findAny().isPresent();
    }

    public int schemaCount() {
        return schemas.byId().size();
    }

    /** Includes soft-deleted subjects. */
    public int subjectCount() {
        return subjects.byName().size();
    }

    SchemaIndex schemaIndex() {
        return schemas;
    }

    SubjectIndex subjectIndex() {
        return subjects;
    }

    long heapBytes() {
        return schemas.heapBytes() + subjects.heapBytes() + settings.heapBytes();
    }
}
