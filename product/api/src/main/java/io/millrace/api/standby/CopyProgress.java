package io.millrace.api.standby;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a standby remembers of its primary across restarts. It is stored with the configuration of all brokers, under a name that clients neither
 * see nor set. The component names are stored.
 *
 * @param count the primary's count of copies when its metadata was copied. 0 accepts any
 * @param state a digest of that metadata
 * @param digests of the names of the copied users, ACLs, quotas and settings. Only these are removed when the primary lacks them
 * @param completeMs a time at which this cluster had all records, or at which its first copy began. 0 if there is none
 */
public record CopyProgress(String primaryId, long count, long state, List<Long> digests, long completeMs) {
    private static final String KEY = "millrace.standby.progress";

    public static CopyProgress of(ClusterImage image, String primaryId) {
        return Optional.ofNullable(image.configs(ElectionSettings.ALL_BROKERS).get(KEY))
                .map(json -> RecordJson.read(CopyProgress.class, json))
                .filter(stored -> stored.primaryId.equals(primaryId))
                .orElse(new CopyProgress(primaryId, 0, 0, List.of(), 0));
    }

    public CopyProgress withMetadata(long newCount, long newState, List<Long> newDigests) {
        return new CopyProgress(primaryId, newCount, newState, newDigests, completeMs);
    }

    public CopyProgress completeAt(long timeMs) {
        return new CopyProgress(primaryId, count, state, digests, timeMs);
    }

    public MetadataCommand store() {
        return change(KEY, RecordJson.write(this));
    }

    public static MetadataCommand change(String key, String value) {
        return new ChangeConfigs(
                List.of(new ConfigChange(ElectionSettings.ALL_BROKERS, Map.of(key, value), List.of())));
    }
}
