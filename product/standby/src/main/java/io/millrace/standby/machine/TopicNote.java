package io.millrace.standby.machine;

import io.millrace.metadata.standby.CopyRow;

/**
 * Says why a topic is not copied, or which changes of the primary it delays.
 *
 * @param problem sentences, or empty
 * @param delayed sentences, or empty
 * @param purgedOffsets the number of first offsets that only this cluster still has
 */
record TopicNote(CopyRow.State state, String problem, String delayed, long purgedOffsets) {
    static final TopicNote NONE = new TopicNote(CopyRow.State.FOLLOWING, "", "", 0);

    static TopicNote stopped(String reason) {
        return new TopicNote(CopyRow.State.STOPPED, reason, "", 0);
    }

    boolean isStopped() {
        return state == CopyRow.State.STOPPED;
    }

    /** @param hasCount false for the stored text, because the number changes all the time */
    String heldBack(boolean hasCount) {
        return purgedOffsets == 0
                ? delayed
                : (delayed + " The primary has deleted its first " + (hasCount ? purgedOffsets + " " : "")
                                + "offsets, by its retention or a purge.")
                        .strip();
    }
}
