package io.millrace.standby.machine;

import java.util.function.Function;
import java.util.function.Supplier;

/** Copies the primary's schemas. The primary decides what an id means, also if an import there has given it to another schema. */
final class SchemaFollowing {
    private SchemaFollowing() {}

    /**
     * Older disks that lack a schema would give its id to another one, so they have to lack a count before this cluster has the schema. A new link has
     * no count yet, and no record.
     */
    static Step copy(Situation at, Supplier<Step> then) {
        return new Step.FindSchemaChange(state -> {
            at.found.refusedVersions = state.refusedVersions();
            if (!state.hasChanged()) {
                return then.get();
            }
            return at.progress().count() == 0 ? store(at, then) : afterCount(at, () -> store(at, then));
        });
    }

    /** The copy can have later changes than the count before it. Older disks may also have started since then, and must replace no schema. */
    private static Step store(Situation at, Supplier<Step> then) {
        Function<Boolean, Step> afterCopy = hasChanged -> hasChanged ? afterCount(at, then) : then.get();
        Supplier<Step> replace = () -> new Step.CopySchemas(true, afterCopy, Step.End::blocked);
        return new Step.CopySchemas(
                false,
                afterCopy,
                _ -> PeerContact.describe(
                        at, false, primary -> PeerContact.requireHistory(at, primary.count(), replace)));
    }

    private static Step afterCount(Situation at, Supplier<Step> then) {
        return PeerContact.raiseCount(at, count -> PeerContact.requireHistory(at, count, then));
    }
}
