package io.millrace.metadata;

import org.apache.kafka.common.Uuid;
import org.pcollections.PVector;

/**
 * A topic in the cluster image.
 *
 * @param partitions in the order of their indexes, from 0
 */
public record TopicImage(String name, Uuid id, PVector<PartitionImage> partitions) {
    public boolean hasPartition(int index) {
        return index >= 0 && index < partitions.size();
    }
}
