package io.millrace.coordinator;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the state of some groups or transactional ids in one coordinator, within the budget that all of them share. Safe for any
 * thread.
 */
public interface OwnerLimits {
    OwnerLimits NONE = new OwnerLimits() {
        @Override
        public void add(OwnerSizes shard) {}

        @Override
        public void remove(OwnerSizes shard) {}

        @Override
        public Errors admit(String owner, boolean isNew, Admission admission) {
            return Errors.NONE;
        }

        @Override
        public @Nullable String explain(String owner, Errors error) {
            return null;
        }
    };

    /** Counts a shard that has been loaded, until {@link #remove}. */
    void add(OwnerSizes shard);

    void remove(OwnerSizes shard);

    /**
     * Judges a command that has made the state of one owner grow. Its changes are replayed already, so two shards cannot take the same
     * room.
     *
     * @return the reply to a command that has to be undone, and otherwise NONE
     */
    Errors admit(String owner, boolean isNew, Admission admission);

    /** Returns the message for a response with this error, if a limit has caused it. */
    @Nullable
    String explain(String owner, Errors error);
}
