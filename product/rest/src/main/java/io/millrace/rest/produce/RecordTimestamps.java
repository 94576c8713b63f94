package io.millrace.rest.produce;

import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.primitives.Longs;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.InputNotation;
import io.millrace.rest.RestException;
import java.time.DateTimeException;

/** Reads timestamps as {@code produce} does. It refuses Unix seconds: as ms they are in 1970, so retention would delete the record at once. */
public final class RecordTimestamps {

    /** The years 2001 to 2099, which need no further check. */
    private static final long RECENT_MS_MIN = 1_000_000_000_000L;

    private static final long RECENT_MS_MAX = 4_100_000_000_000L;

    private RecordTimestamps() {}

    /** Returns ms since 1970, or throws a {@link RestException}. */
    public static long parse(String text) {
        Long number = Longs.tryParse(text);
        if (number != null && number >= RECENT_MS_MIN && number < RECENT_MS_MAX) {
            return number;
        }
        try {
            long ms = new InputNotation()
                    .times()
                    .timestamp(
                            number == null ? new TextNode(text) : new LongNode(number),
                            InputNotation.Unit.millis,
                            false)
                    .toEpochMilli();
            if (ms < 0) {
                throw new RestException(422, "The timestamp '" + text + "' must not be before 1970");
            }
            return ms;
        } catch (AmbiguousValueException e) {
            throw new RestException(422, "The timestamp " + e.getMessage() + ", or in ms since 1970");
        } catch (DateTimeException | ArithmeticException _) {
            throw new RestException(422, "The timestamp must be a time such as 2026-01-31T12:00:00Z, or ms since 1970");
        }
    }
}
