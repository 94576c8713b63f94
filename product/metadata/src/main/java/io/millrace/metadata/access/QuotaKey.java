package io.millrace.metadata.access;

import java.util.Arrays;
import java.util.Optional;

/** The client quotas of Kafka (KIP-13, 124, 599, 612) with the names and values that they have in requests. */
public enum QuotaKey {
    PRODUCER_BYTE_RATE("producer_byte_rate", Long.MAX_VALUE, false),
    CONSUMER_BYTE_RATE("consumer_byte_rate", Long.MAX_VALUE, false),
    /** Percent of one thread's time. */
    REQUEST_PERCENTAGE("request_percentage", Double.MAX_VALUE, true),
    /** Partitions created and deleted in a second. */
    CONTROLLER_MUTATION_RATE("controller_mutation_rate", Double.MAX_VALUE, true),
    /** New connections in a second. The only quota of IP addresses, and only theirs. */
    CONNECTION_CREATION_RATE("connection_creation_rate", Integer.MAX_VALUE, false);

    private static final double ROUNDING_ERROR_MAX = 1e-6;

    private final String key;
    private final double max;
    private final boolean fractional;

    QuotaKey(String key, double max, boolean fractional) {
        this.key = key;
        this.max = max;
        this.fractional = fractional;
    }

    public static Optional<QuotaKey> of(String key) {
        return Arrays.stream(values()).filter(each -> each.key.equals(key)).findFirst();
    }

    public String key() {
        return key;
    }

    public boolean isForAddresses() {
        return this == CONNECTION_CREATION_RATE;
    }

    /** Returns why the quota cannot have this value, or nothing if it can. */
    public Optional<String> valueError(double value) {
        if (!Double.isFinite(value)) {
            return Optional.of("Quota " + key + " must be a finite number, but is " + value + ".");
        }
        if (value <= 0) {
            return Optional.of("Quota " + key + " must be greater than 0, but is " + value + ".");
        }
        if (value > max) {
            return Optional.of("Proposed value for " + key + " is too large for "
                    + (max > Integer.MAX_VALUE ? "a LONG." : "an INT."));
        }
        return fractional || Math.abs(value - Math.rint(value)) <= ROUNDING_ERROR_MAX
                ? Optional.empty()
                : Optional.of(key + " cannot be a fractional value.");
    }
}
