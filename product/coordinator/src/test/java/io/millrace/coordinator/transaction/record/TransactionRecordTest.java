package io.millrace.coordinator.transaction.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordinator.ModelSeeds;
import io.millrace.coordinator.record.MalformedRecordException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue.PartitionsSchema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random records with those of the classes that Kafka generates from its schemas. */
class TransactionRecordTest {
    private static final int ROUNDS = 500;

    private final long seed = ModelSeeds.single();
    private final Random random = new Random(seed);

    @ParameterizedTest
    @ValueSource(shorts = {0, 1})
    void readsRecordsThatKafkaWrites(short version) {
        for (int i = 0; i < ROUNDS; i++) {
            TransactionLogValue kafkaValue = value(version);

            assertThat(TransactionRecord.read(
                            key("id " + i), MessageUtil.toVersionPrefixedByteBuffer(version, kafkaValue)))
                    .as("-Dmodel.seed=%d", seed)
                    .contains(new TransactionRecord("id " + i, expected(kafkaValue)));
        }
    }

    @Test
    void writesTheSameBytesAsKafka() {
        for (int i = 0; i < ROUNDS; i++) {
            TransactionLogValue kafkaValue = value((short) 1);
            TransactionRecord record = new TransactionRecord("id " + i, expected(kafkaValue));
            if (kafkaValue.transactionStatus() == TransactionState.EMPTY.id()) {
                kafkaValue.setTransactionPartitions(null);
            }

            assertThat(record.writeKey()).as("-Dmodel.seed=%d", seed).isEqualTo(key("id " + i));
            assertThat(record.writeValue())
                    .as("-Dmodel.seed=%d", seed)
                    .isEqualTo(MessageUtil.toVersionPrefixedByteBuffer((short) 1, kafkaValue));
        }
    }

    @Test
    void readsANullArrayOfPartitionsAsEmpty() {
        TransactionLogValue kafkaValue = value((short) 0).setTransactionPartitions(null);

        TransactionValue value = TransactionValue.read(MessageUtil.toVersionPrefixedByteBuffer((short) 0, kafkaValue));

        assertThat(value.partitions()).isEmpty();
    }

    @Test
    void usesKafkasStateNames() {
        for (TransactionState state : TransactionState.values()) {
            assertThat(TransactionStatus.of(state.id()).text()).isEqualTo(state.stateName());
        }
        assertThat(TransactionStatus.values()).hasSize(TransactionState.values().length);
    }

    @Test
    void readsTombstones() {
        assertThat(TransactionRecord.read(key("expired"), null)).contains(new TransactionRecord("expired", null));
    }

    @Test
    void ignoresUnknownRecordTypes() {
        assertThat(TransactionRecord.read(ByteBuffer.wrap(new byte[] {0, 1, 9, 9}), null))
                .isEqualTo(Optional.empty());
    }

    @Test
    void rejectsTruncatedRecords() {
        ByteBuffer complete = MessageUtil.toVersionPrefixedByteBuffer((short) 1, value((short) 1));

        for (int length = 0; length < complete.limit(); length++) {
            ByteBuffer truncated = complete.duplicate().limit(length);
            assertThatThrownBy(() -> TransactionValue.read(truncated))
                    .as("-Dmodel.seed=%d, %d bytes", seed, length)
                    .isInstanceOf(MalformedRecordException.class);
        }
    }

    private static ByteBuffer key(String transactionalId) {
        return MessageUtil.toVersionPrefixedByteBuffer(
                (short) 0, new TransactionLogKey().setTransactionalId(transactionalId));
    }

    private TransactionLogValue value(short version) {
        List<PartitionsSchema> partitions = new ArrayList<>();
        for (int i = 1 + random.nextInt(3); i < 4; i++) {
            partitions.add(new PartitionsSchema()
                    .setTopic("topic " + i)
                    .setPartitionIds(random.ints(random.nextInt(4)).boxed().toList()));
        }
        TransactionLogValue value = new TransactionLogValue()
                .setProducerId(random.nextLong())
                .setProducerEpoch((short) random.nextInt())
                .setTransactionTimeoutMs(random.nextInt())
                .setTransactionStatus((byte) random.nextInt(8))
                .setTransactionPartitions(partitions)
                .setTransactionLastUpdateTimestampMs(random.nextLong())
                .setTransactionStartTimestampMs(random.nextLong());
        if (version >= 1 && random.nextBoolean()) {
            value.setPreviousProducerId(random.nextLong())
                    .setNextProducerId(random.nextLong())
                    .setNextProducerEpoch((short) random.nextInt())
                    .setClientTransactionVersion((short) random.nextInt(3));
        }
        return value;
    }

    private static TransactionValue expected(TransactionLogValue kafkaValue) {
        SortedMap<String, List<Integer>> partitions = new TreeMap<>();
        kafkaValue.transactionPartitions().forEach(topic -> partitions.put(topic.topic(), topic.partitionIds()));
        return new TransactionValue(
                new TransactionValue.Producer(kafkaValue.producerId(), kafkaValue.producerEpoch()),
                TransactionStatus.of(kafkaValue.transactionStatus()),
                kafkaValue.transactionTimeoutMs(),
                partitions,
                kafkaValue.transactionLastUpdateTimestampMs(),
                kafkaValue.transactionStartTimestampMs(),
                new TransactionValue.TaggedFields(
                        kafkaValue.previousProducerId(),
                        kafkaValue.nextProducerId(),
                        kafkaValue.nextProducerEpoch(),
                        kafkaValue.clientTransactionVersion()));
    }
}
