package io.millrace.replication;

import io.millrace.replication.partition.Partition;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Partitions of one topic that this broker hosts. Safe for any thread; only {@link Replicas} changes it. */
public final class TopicReplicas {
    private final String name;
    private final Uuid topicId;
    private final AtomicReferenceArray<@Nullable Partition> partitions;
    private volatile long electedNanos = System.nanoTime();

    TopicReplicas(String name, Uuid topicId, AtomicReferenceArray<@Nullable Partition> partitions) {
        this.name = name;
        this.topicId = topicId;
        this.partitions = partitions;
    }

    public String name() {
        return name;
    }

    public Uuid topicId() {
        return topicId;
    }

    /** Number of the topic's partitions in the whole cluster. */
    public int partitionCount() {
        return partitions.length();
    }

    /** Null if the partition does not exist or is on other brokers only; {@link #missing} tells which. */
    public @Nullable Partition partition(int index) {
        return index >= 0 && index < partitions.length() ? partitions.get(index) : null;
    }

    /** @param partition null if this broker no longer hosts the partition */
    void set(int index, @Nullable Partition partition) {
        partitions.set(index, partition);
    }

    /** When this broker has learned of the topic, or has last become the leader of one of its partitions. */
    public long electedNanos() {
        return electedNanos;
    }

    void elected() {
        electedNanos = System.nanoTime();
    }

    /** Error for a partition that {@link #partition} does not find. */
    public Errors missing(int index) {
        return index >= 0 && index < partitions.length()
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
