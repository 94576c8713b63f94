package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

/** Kafka's generated code is the oracle. */
class ProduceAcknowledgementTest {
    private static final short LATEST = ApiKeys.PRODUCE.latestVersion();

    private final Random random = new Random(1);

    @Test
    void givesTheBytesOfKafkaInAllVersions() {
        for (short version : ApiKeys.PRODUCE.allVersions()) {
            for (int topics : List.of(0, 1, 3, 130)) {
                for (int partitions : List.of(0, 1, 126, 127)) {
                    assertSameBytes(version, response(topics, partitions));
                }
            }
        }
    }

    @Test
    void encodesUsualResponsesOfTheLatestVersion() {
        assertThat(AcknowledgementEncoding.of(header(LATEST), acknowledgement(response(3, 100))))
                .isNotNull();
    }

    @Test
    void leavesLargeResponsesToTheGeneratedCode() {
        assertThat(AcknowledgementEncoding.of(header(LATEST), acknowledgement(response(1, 1_000))))
                .isNull();
    }

    @Test
    void theHandCodedMessagesKnowTheLatestVersion() {
        assertThat(LATEST)
                .as("a new version may need changes in RequestReader and AcknowledgementEncoding")
                .isEqualTo((short) 13);
    }

    private static ProduceAcknowledgement acknowledgement(ProduceResponseData response) {
        return new ProduceAcknowledgement(List.copyOf(response.responses()));
    }

    private void assertSameBytes(short version, ProduceResponseData response) {
        RequestHeader request = header(version);
        ProduceAcknowledgement acknowledgement = acknowledgement(response);
        ResponseFrame frame = new ResponseFrame(request, acknowledgement);
        response.setThrottleTimeMs(random.nextInt()); // quotas are applied when the size is known
        acknowledgement.setThrottleTimeMs(response.throttleTimeMs());
        ByteBuffer bytes = ByteBuffer.allocate(frame.totalSize());
        frame.writeTo(new ByteBufferAccessor(bytes));

        ByteBuffer expected = RequestUtils.serialize(
                new ResponseHeaderData().setCorrelationId(request.correlationId()),
                ApiKeys.PRODUCE.responseHeaderVersion(version),
                response,
                version);
        assertThat(bytes.hasRemaining()).isFalse();
        assertThat(bytes.flip().getInt()).isEqualTo(expected.remaining());
        assertThat(bytes).as("version %s", version).isEqualTo(expected);
    }

    private RequestHeader header(short version) {
        return new RequestHeader(ApiKeys.PRODUCE, version, version, random.nextInt(), "c");
    }

    private ProduceResponseData response(int topics, int partitions) {
        ProduceResponseData response = new ProduceResponseData();
        for (int i = 0; i < topics; i++) {
            TopicProduceResponse topic = new TopicProduceResponse()
                    .setName(i + "ä".repeat(random.nextInt(100)))
                    .setTopicId(new Uuid(random.nextLong(), random.nextLong()));
            for (int index = 0; index < partitions; index++) {
                topic.partitionResponses()
                        .add(new PartitionProduceResponse()
                                .setIndex(index)
                                .setBaseOffset(random.nextLong())
                                .setLogAppendTimeMs(random.nextLong())
                                .setLogStartOffset(random.nextLong()));
            }
            response.responses().add(topic);
        }
        return response;
    }
}
