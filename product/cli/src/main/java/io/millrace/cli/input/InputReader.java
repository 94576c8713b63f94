package io.millrace.cli.input;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Splits input into items, each of which becomes one record. */
public interface InputReader {
    /**
     * Returns the next item, or null at the end of the input.
     *
     * @throws RecordFormatException if the item is invalid
     */
    byte @Nullable [] next() throws IOException;

    /** The place of the item that {@link #next} has returned or rejected last. */
    InputPlace place();

    /** A sentence for the user about text that was not read as an item. */
    default Optional<String> note() {
        return Optional.empty();
    }
}
