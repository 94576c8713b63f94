package io.millrace.broker.quota;

/**
 * Time whose quota clients may use at once, in seconds. Kafka measures clients over windows of this length.
 *
 * @param use of bytes, request time and new connections
 * @param partitionChanges of partitions that are created and deleted
 */
public record QuotaWindows(double use, double partitionChanges) {
    public static final QuotaWindows DEFAULTS = of(11, 1, 11, 1);

    /**
     * @param clientWindows {@code quota.window.num}, of which the present one is not complete
     * @param clientWindowSeconds {@code quota.window.size.seconds}
     * @param controllerWindows {@code controller.quota.window.num}
     * @param controllerWindowSeconds {@code controller.quota.window.size.seconds}
     */
    public static QuotaWindows of(
            int clientWindows, int clientWindowSeconds, int controllerWindows, int controllerWindowSeconds) {
        return new QuotaWindows(
                Math.max(1.0, clientWindows - 1.0) * clientWindowSeconds,
                (double) controllerWindows * controllerWindowSeconds);
    }
}
