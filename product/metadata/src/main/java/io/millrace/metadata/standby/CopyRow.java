package io.millrace.metadata.standby;

import java.util.Locale;

/**
 * The last row of a topic in the status of a standby. A promotion has to name stops and delayed changes, also after the loss of the primary.
 *
 * @param name of the topic when the row was stored
 * @param lag records, as is {@code atRisk}; -1 if unknown
 * @param problem the reason why the topic is not copied, or empty
 * @param heldBack sentences about the changes of the primary that this cluster delays, or empty
 */
public record CopyRow(String name, State state, long lag, long atRisk, String problem, String heldBack) {
    public enum State {
        FOLLOWING,
        STOPPED,
        /** The primary has deleted the topic, and this cluster still keeps it. */
        DELETED;

        /** Returns the word that the status shows. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public static State ofWord(String word) {
            return valueOf(word.toUpperCase(Locale.ROOT));
        }
    }
}
