package io.millrace.migration.backup;

import io.millrace.migration.cluster.ClusterSnapshot;
import org.apache.kafka.common.KafkaException;

/** Lets the cluster hold back commits for a moment, so that the offsets of a snapshot divide no transaction. */
@FunctionalInterface
public interface CommitCut {
    /**
     * Returns the snapshot with the end offsets and the offsets of consumer groups of that moment.
     *
     * @throws KafkaException if the cluster cannot do that, or the user may not ask for it
     */
    ClusterSnapshot take(ClusterSnapshot earlier);
}
