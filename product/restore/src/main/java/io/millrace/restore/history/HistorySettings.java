package io.millrace.restore.history;

import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigValues;

/**
 * The settings that decide how long restore points and their records stay. {@link BrokerRemoteKeys} describes them.
 *
 * @param discardedId the {@link UnknownHistory#id} that an operator has given up; empty for none
 */
public record HistorySettings(long retentionMs, long deleteDelayMs, String discardedId) {
    /** @param values the values of a broker */
    public static HistorySettings of(ConfigValues values) {
        return new HistorySettings(
                values.longValue(BrokerRemoteKeys.RESTORE_POINT_RETENTION_MS),
                values.longValue(BrokerRemoteKeys.DELETE_DELAY_MS),
                values.find(BrokerRemoteKeys.DISCARD_HISTORY)
                        .map(Object::toString)
                        .orElse(""));
    }
}
