package io.millrace.standby.machine;

import java.util.function.Function;
import java.util.function.Supplier;

/** Copies the primary's schemas. The primary decides what an id means, also if an import there has given it to another schema. */
final class SchemaFollowing {
    private SchemaFollowing() {}

    /**
     * Older disks that lack a schema would give its id to another one, so they have to lack a count too. They may have started during this round, so
     * the count is read again before a schema is replaced.
     */
    static Step copy(Situation at, Supplier<Step> then) {
        Function<Boolean, Step> afterCopy = hasChanged -> hasChanged
                ? PeerContact.raiseCount(at, count -> PeerContact.requireHistory(at, count, then))
                : then.get();
        Supplier<Step> replace = () -> new Step.CopySchemas(true, afterCopy, Step.End::blocked);
        return new Step.CopySchemas(
                false,
                afterCopy,
                _ -> PeerContact.describe(
                        at, false, primary -> PeerContact.requireHistory(at, primary.count(), replace)));
    }
}
