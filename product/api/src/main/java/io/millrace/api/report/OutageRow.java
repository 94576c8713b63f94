package io.millrace.api.report;

/**
 * A finding about automatic repair, balancing, maintenance or a slow broker, for {@code doctor}, {@code cluster status} and the console.
 *
 * @param kind {@link #MAINTENANCE}, {@link #SLOW}, {@link #OUTAGE} or {@link #HINT}
 * @param broker {@link #NO_BROKER} for a hint
 * @param state of the repair of an outage, such as {@code delay} or {@code no_space}; otherwise empty
 * @param finding a sentence without its full stop
 * @param action the next step
 */
public record OutageRow(String kind, int broker, String state, String finding, String action) {
    public static final String MAINTENANCE = "maintenance";
    public static final String SLOW = "slow";
    public static final String OUTAGE = "outage";
    public static final String HINT = "hint";
    public static final int NO_BROKER = -1;
}
