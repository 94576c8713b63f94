package io.millrace.registry.state;

import io.millrace.formats.schema.SchemaReference;
import io.millrace.registry.state.RegistryRecord.SchemaAdded;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Adds a version to a subject, after its schema was checked against a snapshot.
 *
 * @param checked the state in which references were resolved and compatibility was checked
 * @param companion null unless the version needs one; see {@link Companions}
 * @param version the number that the client expects; 0 for any
 */
public record Registration(
        RegistryState checked,
        String subject,
        SchemaContent content,
        @Nullable SchemaContent companion,
        int version) {
    /** @return empty if something that the check has read has changed. Nothing is added then */
    public Optional<SubjectVersion> apply(Changes changes) {
        RegistryState state = changes.state();
        if (!isCurrent(state)) {
            return Optional.empty();
        }
        requireMode(state.settings(), subject);
        int number = state.nextVersion(subject);
        if (version != 0 && version != number) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "The next version of subject '" + subject + "' is " + number + ", not " + version
                            + ". Leave out the field 'version'.");
        }
        SubjectVersion added = new SubjectVersion(subject, number, id(changes, content), false, changes.nowMs());
        if (companion != null) {
            changes.add(new VersionSet(new SubjectVersion(
                    subject + Companions.SUFFIX, number, id(changes, companion), false, changes.nowMs())));
        }
        changes.add(new VersionSet(added));
        return Optional.of(added);
    }

    /** Checks that the mode lets the registry choose ids. */
    public static void requireMode(Settings settings, String subject) {
        settings.requireWritable(subject);
        if (settings.mode(subject) == Mode.IMPORT) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    "Subject '" + subject
                            + "' is in import mode. Add the field 'id', or set the mode READWRITE with PUT /mode.");
        }
    }

    private boolean isCurrent(RegistryState state) {
        return state.revision() == checked.revision()
                || (state.settings().config(subject).equals(checked.settings().config(subject))
                        && state.subject(subject).equals(checked.subject(subject))
                        && content.references().stream().allMatch(reference -> isUnchanged(reference, state)));
    }

    /** Indirect references need no check: they cannot be removed while the direct one exists. */
    private boolean isUnchanged(SchemaReference reference, RegistryState state) {
        return checked.resolve(reference)
                .equals(state.subject(reference.subject()).versions().get(reference.version()));
    }

    private static int id(Changes changes, SchemaContent content) {
        return changes.state()
                .schemasWithHash(content.fingerprint())
                .filter(schema -> schema.content().isSameAs(content))
                .findFirst()
                .map(StoredSchema::id)
                .orElseGet(() -> addSchema(changes, content));
    }

    private static int addSchema(Changes changes, SchemaContent content) {
        StoredSchema schema = new StoredSchema(changes.nextId(), guid(changes.state(), content), content);
        changes.add(new SchemaAdded(schema));
        return schema.id();
    }

    static UUID guid(RegistryState state, SchemaContent content) {
        return Fingerprints.guid(content, referencedGuids(state, content));
    }

    static List<UUID> referencedGuids(RegistryState state, SchemaContent content) {
        return content.references().stream()
                .map(reference -> state.schemaOf(state.resolve(reference)).guid())
                .toList();
    }
}
