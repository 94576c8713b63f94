package io.millrace.cli.command;

import io.millrace.system.Quantities;

/** Reads the value of an option that is a length of time. */
public final class TimeOption {
    private TimeOption() {}

    /** @throws CliException if the text is no time with a unit */
    public static long millis(String option, String text) {
        return Quantities.millis(text)
                .orElseThrow(() -> CliException.usage(
                        option + ": invalid value '" + text + "'. Use a time such as 500ms, 30s, 15m, 2h or 7d."));
    }
}
