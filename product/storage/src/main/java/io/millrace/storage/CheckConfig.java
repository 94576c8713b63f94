package io.millrace.storage;

/**
 * The configuration of the background check.
 *
 * @param intervalMs {@code log.verify.interval.ms}: the least time between the starts of two passes over all logs. Negative turns the check off
 * @param bytesPerSecond {@code log.verify.bytes.per.second}
 */
public record CheckConfig(long intervalMs, long bytesPerSecond) {
    public static final CheckConfig OFF = new CheckConfig(-1, 0);

    public boolean isOn() {
        return intervalMs >= 0;
    }
}
