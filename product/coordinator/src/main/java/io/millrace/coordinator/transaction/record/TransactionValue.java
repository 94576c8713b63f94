package io.millrace.coordinator.transaction.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a transactional id, as stored in a record.
 *
 * <pre>
 *   version                        0  1
 *   int16   version                x  x
 *   int64   producer id            x  x
 *   int16   producer epoch         x  x
 *   int32   transaction timeout    x  x        ms
 *   int8    status                 x  x
 *   array?  partitions             x  compact
 *     string  topic                x  compact
 *     array   int32 partition      x  compact
 *     tagged fields                   x
 *   int64   last update timestamp  x  x        ms
 *   int64   start timestamp        x  x        ms; -1 before the first transaction
 *   tagged 0, int64 previous producer id       -1 without
 *   tagged 1, int64 next producer id           -1 without
 *   tagged 2, int16 client transaction version
 *   tagged 3, int16 next producer epoch        -1 without
 * </pre>
 *
 * @param partitions partitions of the transaction, by topic
 */
public record TransactionValue(
        Producer producer,
        TransactionStatus status,
        int timeoutMs,
        SortedMap<String, List<Integer>> partitions,
        long lastUpdateTimestampMs,
        long startTimestampMs,
        TaggedFields taggedFields) {
    private static final short HIGHEST_VERSION = 1;
    private static final short NONE = -1;
    private static final int NULL_ARRAY = -1;

    /** A producer id with its epoch. */
    public record Producer(long id, short epoch) {}

    /** The fields of KIP-890: neighbouring producers, and the transactions version that the client uses. */
    public record TaggedFields(
            long previousProducerId, long nextProducerId, short nextProducerEpoch, short clientTransactionVersion) {
        public static final TaggedFields ABSENT = new TaggedFields(NONE, NONE, NONE, (short) 0);
    }

    /** @throws MalformedRecordException unless this is a complete value of a known version */
    static TransactionValue read(ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(value);
        short version = in.int16();
        if (version < 0 || version > HIGHEST_VERSION) {
            throw new MalformedRecordException("unknown version " + version + " of a transaction's value");
        }
        boolean compact = version >= 1;
        Producer producer = new Producer(in.int64(), in.int16());
        int timeoutMs = in.int32();
        TransactionStatus status = TransactionStatus.of(in.int8());
        SortedMap<String, List<Integer>> partitions = readPartitions(in, compact);
        long lastUpdateTimestampMs = in.int64();
        long startTimestampMs = in.int64();
        return new TransactionValue(
                producer,
                status,
                timeoutMs,
                partitions,
                lastUpdateTimestampMs,
                startTimestampMs,
                compact ? readTaggedFields(in) : TaggedFields.ABSENT);
    }

    /** Writes the highest version. Like Kafka, it writes a null array of partitions for state Empty. */
    ByteBuffer write() {
        RecordFieldWriter out = new RecordFieldWriter()
                .int16(HIGHEST_VERSION)
                .int64(producer.id())
                .int16(producer.epoch())
                .int32(timeoutMs)
                .int8(status.number())
                .arraySize(status == TransactionStatus.EMPTY ? NULL_ARRAY : partitions.size(), true);
        if (status != TransactionStatus.EMPTY) {
            partitions.forEach((topic, indexes) -> writeTopic(out, topic, indexes));
        }
        writeTaggedFields(out.int64(lastUpdateTimestampMs).int64(startTimestampMs));
        return out.done();
    }

    private static void writeTopic(RecordFieldWriter out, String topic, List<Integer> indexes) {
        out.string(topic, true).arraySize(indexes.size(), true);
        indexes.forEach(out::int32);
        out.unsignedVarint(0);
    }

    /** Writes the fields that differ from their default, in the order of their tags. */
    private void writeTaggedFields(RecordFieldWriter out) {
        boolean hasPreviousId = taggedFields.previousProducerId() != NONE;
        boolean hasNextId = taggedFields.nextProducerId() != NONE;
        boolean hasVersion = taggedFields.clientTransactionVersion() != 0;
        boolean hasNextEpoch = taggedFields.nextProducerEpoch() != NONE;
        out.unsignedVarint(
                (hasPreviousId ? 1 : 0) + (hasNextId ? 1 : 0) + (hasVersion ? 1 : 0) + (hasNextEpoch ? 1 : 0));
        if (hasPreviousId) {
            out.unsignedVarint(0).unsignedVarint(Long.BYTES).int64(taggedFields.previousProducerId());
        }
        if (hasNextId) {
            out.unsignedVarint(1).unsignedVarint(Long.BYTES).int64(taggedFields.nextProducerId());
        }
        if (hasVersion) {
            out.unsignedVarint(2).unsignedVarint(Short.BYTES).int16(taggedFields.clientTransactionVersion());
        }
        if (hasNextEpoch) {
            out.unsignedVarint(3).unsignedVarint(Short.BYTES).int16(taggedFields.nextProducerEpoch());
        }
    }

    private static SortedMap<String, List<Integer>> readPartitions(RecordFieldReader in, boolean compact) {
        SortedMap<String, List<Integer>> partitions = new TreeMap<>();
        for (int topics = in.nullableArraySize(compact); topics > 0; topics--) {
            String topic = in.string(compact);
            List<Integer> indexes = partitions.computeIfAbsent(topic, name -> new ArrayList<>());
            for (int left = in.arraySize(compact); left > 0; left--) {
                indexes.add(in.int32());
            }
            if (compact) {
                in.skipTaggedFields();
            }
        }
        return partitions;
    }

    private static TaggedFields readTaggedFields(RecordFieldReader in) {
        long previousProducerId = NONE;
        long nextProducerId = NONE;
        short nextProducerEpoch = NONE;
        short clientTransactionVersion = 0;
        for (int left = in.unsignedVarint(); left > 0; left--) {
            int tag = in.unsignedVarint();
            int size = in.unsignedVarint();
            switch (tag) {
                case 0 -> previousProducerId = in.int64();
                case 1 -> nextProducerId = in.int64();
                case 2 -> clientTransactionVersion = in.int16();
                case 3 -> nextProducerEpoch = in.int16();
                default -> in.skip(size);
            }
        }
        return new TaggedFields(previousProducerId, nextProducerId, nextProducerEpoch, clientTransactionVersion);
    }
}
