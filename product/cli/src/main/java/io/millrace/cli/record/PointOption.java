package io.millrace.cli.record;

import io.millrace.broker.lag.StartPoint;
import io.millrace.cli.command.CliException;
import java.time.Instant;
import java.time.ZoneId;

/** Parses the value of {@code --from} or {@code --to}. */
public final class PointOption {
    private PointOption() {}

    /** @throws CliException with the option's name and the valid values */
    public static StartPoint parse(String option, String text) {
        try {
            return StartPoint.parse(text, Instant.now(), ZoneId.systemDefault());
        } catch (IllegalArgumentException e) {
            throw CliException.usage(option + ": " + e.getMessage() + '.', e);
        }
    }
}
