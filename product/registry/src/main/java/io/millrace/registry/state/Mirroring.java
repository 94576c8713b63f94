package io.millrace.registry.state;

import io.millrace.formats.schema.SchemaReference;
import io.millrace.registry.state.RegistryRecord.ConfigSet;
import io.millrace.registry.state.RegistryRecord.ModeSet;
import io.millrace.registry.state.RegistryRecord.SchemaAdded;
import io.millrace.registry.state.RegistryRecord.VersionRemoved;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Lets the registry of a standby give way to its primary's, in any mode. Schemas stay readable by their ids, because the standby keeps deleted records for a time. */
public final class Mirroring {
    /** Ends the name of the subject that gets, soft-deleted, the versions whose numbers the primary has given to other schemas. */
    private static final String ASIDE = ".rewound";

    private Mirroring() {}

    /** Returns the place for a version whose number stands for another schema, or may do so later. Its id becomes its number. */
    public static SubjectVersion aside(SubjectVersion version) {
        boolean isAside = version.subject().endsWith(ASIDE) && version.version() == version.id();
        return new SubjectVersion(
                version.subject() + (isAside ? "" : ASIDE), version.id(), version.id(), true, version.timestampMs());
    }

    /** Returns the subject whose versions are put aside under this name. Any other name stays as it is. */
    public static String origin(String subject) {
        int end = subject.length() - ASIDE.length();
        return end > 0 && subject.endsWith(ASIDE) ? subject.substring(0, end) : subject;
    }

    /** Whether a subject has only versions that were put aside. Users can give a subject of their own such a name. */
    public static boolean isAside(Subject subject) {
        return subject.name().endsWith(ASIDE)
                && subject.exists(true)
                && subject.oldestFirst(true).allMatch(version -> version.equals(aside(version)));
    }

    /** Deletes a schema permanently, because the primary has done so and has used its id or GUID again. The schemas that refer to it go first. */
    static void drop(Changes changes, int id, Consumer<String> warnings) {
        Deque<Integer> waiting = new ArrayDeque<>(List.of(id));
        while (!waiting.isEmpty()) {
            RegistryState state = changes.state();
            List<SubjectVersion> versions =
                    state.versionsWithId(waiting.getFirst(), "").toList();
            Optional<SubjectVersion> referrer =
                    versions.stream().flatMap(state::referrers).findFirst();
            if (referrer.isPresent()) {
                waiting.addFirst(referrer.get().id());
            } else {
                versions.forEach(version -> changes.add(new VersionRemoved(version.subject(), version.version())));
                state.schema(waiting.removeFirst()).ifPresent(schema -> {
                    Deletions.retireIfUnused(changes, schema);
                    warnings.accept(
                            "The primary has imported another schema under the id or GUID of a deleted one, so this cluster has deleted the schema with the id "
                                    + schema.id() + " too. Restart its brokers and clients, which cache ids.");
                });
            }
        }
    }

    /**
     * Prepares the import of a version of the primary: restores this registry's version if it is only soft-deleted, or moves it aside if it has another id.
     *
     * @return a sentence if a version has moved
     */
    public static Optional<String> makeRoom(Changes changes, SubjectVersion wanted) {
        SubjectVersion present =
                changes.state().subject(wanted.subject()).versions().get(wanted.version());
        if (present == null) {
            return Optional.empty();
        }
        if (present.id() == wanted.id()) {
            if (!wanted.deleted() && !present.equals(wanted)) {
                changes.add(new VersionSet(wanted));
            }
            return Optional.empty();
        }
        SubjectVersion aside = aside(present);
        changes.add(new VersionSet(aside));
        RegistryState state = changes.state();
        state.referrers(present)
                .map(state::schemaOf)
                .distinct()
                .forEach(schema -> changes.add(new SchemaAdded(relocated(schema, present, aside))));
        changes.add(new VersionRemoved(present.subject(), present.version()));
        return Optional.of(
                "The primary has another " + present.label() + ". This cluster's is now " + aside.label() + '.');
    }

    /**
     * Lets the references of a schema follow a version that moves. Its meaning, id and GUID stay. Its fingerprints change, because the same text with the
     * former references is now another schema.
     */
    private static StoredSchema relocated(StoredSchema schema, SubjectVersion from, SubjectVersion to) {
        SchemaContent content = schema.content();
        List<SchemaReference> references = content.references().stream()
                .map(reference -> reference.subject().equals(from.subject()) && reference.version() == from.version()
                        ? new SchemaReference(reference.name(), to.subject(), to.version())
                        : reference)
                .toList();
        UUID fingerprint = Fingerprints.of(content.type(), content.text().expand(), references);
        return new StoredSchema(
                schema.id(),
                schema.guid(),
                new SchemaContent(
                        content.type(),
                        content.text(),
                        references,
                        content.metadata(),
                        content.ruleSet(),
                        fingerprint,
                        fingerprint));
    }

    /** @param config null to remove it */
    public static void setConfig(Changes changes, String subject, @Nullable SubjectConfig config) {
        if (!Objects.equals(changes.state().settings().configs().get(subject), config)) {
            changes.add(new ConfigSet(subject, config));
        }
    }

    /** @param mode null to remove it */
    public static void setMode(Changes changes, String subject, @Nullable Mode mode) {
        if (changes.state().settings().modes().get(subject) != mode) {
            changes.add(new ModeSet(subject, mode));
        }
    }
}
