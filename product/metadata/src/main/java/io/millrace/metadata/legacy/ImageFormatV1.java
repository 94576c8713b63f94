package io.millrace.metadata.legacy;

/**
 * Version 1 of the binary format of cluster images, in the notation of {@code CommandFormatV1}. Brokers are sorted by id, topics by name, and
 * configurations by resource type and name.
 *
 * <pre>
 * image      = version int8, imageVersion int64, clusterId uuid, featureLevel int32, nextProducerId int64,
 *              brokers [broker], topics [topic], configs [config]
 * topic      = name string, id uuid, partitions [partition]
 * partition  = replicas [int32], inSync [int32], leader int32, leaderEpoch int32, partitionEpoch int32
 * config     = resourceType int8, resourceName string, values [key string, value string]
 * </pre>
 */
public final class ImageFormatV1 {
    public static final int VERSION = 1;

    public static final int MIN_BROKER_BYTES = 4 + 16 + 8 + 4 + 4 + 1;
    public static final int MIN_TOPIC_BYTES = 4 + 16 + 4;
    public static final int MIN_PARTITION_BYTES = 4 + 4 + 4 + 4 + 4;
    public static final int MIN_CONFIG_BYTES = 1 + 4 + 4;

    private ImageFormatV1() {}
}
