package io.millrace.insight.change;

import io.millrace.metadata.access.QuotaKey;
import io.millrace.system.Quantities;
import java.math.BigDecimal;
import java.util.Optional;

/** Reads the limits of client quotas. Pure. */
public final class QuotaValues {
    private QuotaValues() {}

    /**
     * A rate of bytes may end in K, M or G.
     *
     * @throws InvalidChangeException if the quota cannot have this value
     */
    public static double parse(QuotaKey key, String text) {
        boolean isBytes = key == QuotaKey.PRODUCER_BYTE_RATE || key == QuotaKey.CONSUMER_BYTE_RATE;
        Optional<Double> read = isBytes ? Quantities.bytes(text.strip()).map(Long::doubleValue) : number(text);
        double value = read.orElseThrow(() -> new InvalidChangeException(
                "'" + text + "' is not a number" + (isBytes ? " of bytes like 500000, 500K or 10M." : " like 50.")));
        InvalidChangeException.requireNone(key.valueError(value));
        return value;
    }

    private static Optional<Double> number(String text) {
        try {
            return Optional.of(new BigDecimal(text.strip()).doubleValue());
        } catch (NumberFormatException notANumber) {
            return Optional.empty();
        }
    }
}
