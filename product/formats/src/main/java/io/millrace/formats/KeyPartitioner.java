package io.millrace.formats;

import org.apache.kafka.common.utils.Utils;

/** The ways in which Kafka's clients find the partition of a key. */
public enum KeyPartitioner {
    /** The default of the Java client, which the producer applies itself. */
    MURMUR2,
    /** The default of librdkafka. */
    CRC32,
    /** The default of Sarama. */
    FNV1A;

    private static final int FNV_OFFSET_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    public int partition(byte[] key, int partitionCount) {
        return (int) (hash(key) % partitionCount);
    }

    /** The partition is the remainder of this number by the number of partitions. */
    long hash(byte[] key) {
        return switch (this) {
            case MURMUR2 -> Utils.toPositive(Utils.murmur2(key));
            case CRC32 -> crc32(key);
            case FNV1A -> fnv1a(key);
        };
    }

    private static long crc32(byte[] key) {
        var checksum = new java.util.zip.CRC32();
        checksum.update(key);
        return checksum.getValue();
    }

    /** Sarama takes the hash as a signed number, and drops the sign. */
    private static long fnv1a(byte[] key) {
        int hash = FNV_OFFSET_BASIS;
        for (byte each : key) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
        }
        return Math.abs((long) hash);
    }
}
