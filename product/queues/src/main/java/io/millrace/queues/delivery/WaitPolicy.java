package io.millrace.queues.delivery;

import io.millrace.system.Backoff;

/**
 * The reasons for which records of a share group wait although members ask for records.
 *
 * @param backoffMs wait after the first failed delivery. It doubles with each further one
 * @param delayMs wait before the first delivery
 * @param isKeyOrdered whether a record waits for the earlier ones with its key
 * @param recordsMax number of waiting records at which no further ones of the partition are read
 */
public record WaitPolicy(long backoffMs, long backoffMaxMs, long delayMs, boolean isKeyOrdered, int recordsMax) {
    /** Kafka's behaviour. */
    public static final WaitPolicy NONE = new WaitPolicy(0, 0, 0, false, 10_000);

    public boolean isEnabled() {
        return backoffMs > 0 || readsRecords();
    }

    /** Whether decisions depend on keys or timestamps. */
    boolean readsRecords() {
        return delayMs > 0 || isKeyOrdered;
    }

    /** The wait of a record that has been delivered so often. */
    public long waitMs(int deliveries) {
        return deliveries == 0
                ? delayMs
                : new Backoff(backoffMs, Math.max(backoffMs, backoffMaxMs)).delayMs(deliveries - 1);
    }
}
