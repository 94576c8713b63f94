package io.millrace.standby.machine;

import java.util.function.Supplier;

/** Copies the primary's schemas, and stops the copy of records that this cluster would decode with a wrong schema. */
final class SchemaFollowing {
    private static final String CONFLICT =
            "The copy stopped when a schema id stood for different schemas in the two clusters. Its last records may have that id."
                    + " After the conflict is resolved, delete the topic here to copy it again.";

    private SchemaFollowing() {}

    /** Older disks that lack a schema would give its id to another one, so they have to lack a count too. */
    static Step copy(Situation at, Supplier<Step> then) {
        return new Step.CopySchemas(
                hasChanged -> hasChanged
                        ? PeerContact.raiseCount(at, count -> PeerContact.requireHistory(at, count, then))
                        : then.get(),
                conflict -> at.store(StoredRows.stopAll(at.image(), CONFLICT), () -> Step.End.blocked(conflict)));
    }
}
