package io.millrace.formats.schema;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The message of a schema that a record is taken for.
 *
 * @param indexes those of the message in the schema, which may differ from those in the record
 * @param ambiguity names the messages that the record may be; null if there is only one
 * @param isArbitrary true if the schema gives no reason to prefer the chosen message to the others
 */
public record MessageChoice(List<Integer> indexes, @Nullable String ambiguity, boolean isArbitrary) {
    public static MessageChoice of(List<Integer> indexes) {
        return new MessageChoice(indexes, null, false);
    }
}
