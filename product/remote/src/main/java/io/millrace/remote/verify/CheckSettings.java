package io.millrace.remote.verify;

import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.BrokerVerifyKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.remote.store.StoreLocation;

/**
 * The settings of the checks that run without a request. {@link BrokerVerifyKeys} describes the interval and the rate.
 *
 * @param downloads whether these checks compare segments with their checksums
 */
public record CheckSettings(long intervalMs, long bytesPerSecond, boolean downloads) {
    /** Amazon S3 needs no downloads: it gets a checksum with each upload, and checks the stored bytes itself. */
    public static CheckSettings of(ConfigValues values, StoreLocation location) {
        return new CheckSettings(
                values.longValue(BrokerVerifyKeys.INTERVAL_MS),
                values.longValue(BrokerVerifyKeys.BYTES_PER_SECOND),
                values.find(BrokerRemoteKeys.VERIFY_DOWNLOADS)
                        .map(Boolean.TRUE::equals)
                        .orElse(!location.isAmazon()));
    }
}
