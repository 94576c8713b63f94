package io.millrace.migration.restore;

import io.millrace.migration.cluster.TopicSelection;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The user's choices for a restore from an object store.
 *
 * @param cluster empty for the obvious one
 * @param point empty for the latest intact one
 * @param topicConfig replaces the saved configuration of each topic
 * @param inPlace whether the target reads the remote segments in the folder of the original, instead of getting a copy
 */
public record PointOptions(
        StoreOptions store,
        Optional<Uuid> cluster,
        Optional<Long> point,
        TopicSelection selection,
        Map<String, String> topicConfig,
        boolean allowIncomplete,
        boolean allowExpired,
        boolean inPlace) {}
