package io.millrace.broker.api.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordImportTest {
    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.create("t", 1);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private static ByteBuffer at(long offset, String... values) {
        return BrokerFixture.batch(values).putLong(RecordBatchFormat.BASE_OFFSET, offset);
    }

    private static ByteBuffer withChecksum(ByteBuffer batch) {
        return batch.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(batch, 0));
    }

    private Errors send(ByteBuffer... batches) throws Exception {
        ByteBuffer all = ByteBuffer.allocate(1024);
        List.of(batches).forEach(all::put);
        var request = BrokerFixture.produceRequest("t", 0, BrokerFixture.copy(all.flip()))
                .setAcks(RecordImport.ACKS);
        return Errors.forCode(BrokerFixture.partitionResponse(
                        broker.send(broker.produceHandler(), 12, request, ProduceResponseData.class))
                .errorCode());
    }

    @Test
    void appendsOnlyAtTheEndOfTheLog() throws Exception {
        assertThat(send(at(0, "a", "b"), at(2, "c"))).isEqualTo(Errors.NONE);
        assertThat(send(at(0, "a", "b"), at(2, "c"))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(send(at(4, "e"))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(broker.produce("t", 0, "d").baseOffset()).isEqualTo(3);
    }

    @Test
    void rejectsInvalidBatchesWithoutChangingTheLog() throws Exception {
        assertThat(send()).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(send(at(0, "a"), at(1, "b").limit(65))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(send(at(0, "a").putInt(RecordBatchFormat.CRC, 1))).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(send(at(0, "a"), at(2, "after a gap"))).isEqualTo(Errors.INVALID_RECORD);
        assertThat(send(withChecksum(at(0, "a").putLong(RecordBatchFormat.PRODUCER_ID, 7))))
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(send(withChecksum(at(0, "a").putInt(RecordBatchFormat.LAST_OFFSET_DELTA, Integer.MAX_VALUE))))
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(send(withChecksum(at(0, "no marker").putShort(RecordBatchFormat.ATTRIBUTES, (short) 0x30))))
                .isEqualTo(Errors.INVALID_RECORD);
        assertThat(broker.produce("t", 0, "first").baseOffset()).isZero();
    }
}
