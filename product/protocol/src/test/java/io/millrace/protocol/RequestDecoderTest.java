package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.ApiRegistry.VersionRange;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
    private final RequestDecoder decoder = new RequestDecoder(new ApiRegistry(List.of(
            VersionRange.of(ApiKeys.PRODUCE, (short) 3, (short) 13),
            VersionRange.of(ApiKeys.METADATA, (short) 0, (short) 13),
            VersionRange.of(ApiKeys.API_VERSIONS, (short) 0, (short) 5))));

    @Test
    void decodesHeaderAndBody() {
        MetadataRequestData body = new MetadataRequestData().setAllowAutoTopicCreation(false);

        ApiRequest request = decoder.decode(frame(ApiKeys.METADATA, (short) 9, "client", body));

        assertThat(request.header().key()).isEqualTo(ApiKeys.METADATA);
        assertThat(request.header().apiVersion()).isEqualTo((short) 9);
        assertThat(request.header().correlationId()).isEqualTo(17);
        assertThat(request.header().clientId()).isEqualTo("client");
        assertThat(request.body()).isEqualTo(body);
    }

    @Test
    void limitsRequestsThatAreCopiedToTheHeap() {
        var smallHeap = new RequestDecoder(
                new ApiRegistry(List.of(
                        VersionRange.of(ApiKeys.PRODUCE, (short) 3, (short) 13),
                        VersionRange.of(ApiKeys.METADATA, (short) 0, (short) 13))),
                16_000);
        String clientId = "c".repeat(1_000);

        assertThat(smallHeap
                        .decode(frame(ApiKeys.PRODUCE, (short) 9, clientId, new ProduceRequestData()))
                        .header()
                        .clientId())
                .isEqualTo(clientId);
        assertThatThrownBy(
                        () -> smallHeap.decode(frame(ApiKeys.METADATA, (short) 9, clientId, new MetadataRequestData())))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("allowed are 1000");
    }

    @Test
    void returnsEmptyClientIdIfMissing() {
        ByteBuffer frame = ByteBuffer.allocate(14);
        frame.putShort(ApiKeys.METADATA.id).putShort((short) 1).putInt(17).putShort((short) -1);
        frame.putInt(-1).flip();

        assertThat(decoder.decode(frame).header().clientId()).isEmpty();
    }

    @Test
    void recordsReferToFrame() {
        ProduceRequestData body = new ProduceRequestData().setAcks((short) 1);
        TopicProduceData topic = new TopicProduceData().setName("t");
        topic.partitionData().add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(bytes(100))));
        body.topicData().add(topic);
        ByteBuffer frame = frame(ApiKeys.PRODUCE, (short) 9, "c", body);

        ProduceRequestData decoded = ((ProduceBatches) decoder.decode(frame).body()).toGenerated();

        MemoryRecords records = (MemoryRecords)
                decoded.topicData().iterator().next().partitionData().getFirst().records();
        assertThat(records.sizeInBytes()).isEqualTo(100);
        ByteBuffer before = ByteBuffer.allocate(frame.limit()).put(0, frame, 0, frame.limit());
        records.buffer().put(50, (byte) 1);
        assertThat(frame.duplicate().position(0)).isNotEqualTo(before);
    }

    @Test
    void skipsUnknownTaggedFieldsOfProduceRequests() {
        ProduceRequestData body = new ProduceRequestData();
        var partitions = List.of(new PartitionProduceData().setIndex(1), new PartitionProduceData().setIndex(2));
        TopicProduceData first = new TopicProduceData().setName("a").setPartitionData(partitions);
        body.topicData().addAll(List.of(first, new TopicProduceData().setName("b")));
        ProduceRequestData untagged = body.duplicate();
        for (Message part : List.of(body, first, partitions.getFirst())) {
            part.unknownTaggedFields().add(new RawTaggedField(300, new byte[200]));
        }

        var decoded = (ProduceBatches)
                decoder.decode(frame(ApiKeys.PRODUCE, (short) 9, "c", body)).body();

        assertThat(decoded.toGenerated()).isEqualTo(untagged);
    }

    @Test
    void limitsTheArrayElementsOfProduceRequests() {
        ProduceRequestData body = new ProduceRequestData();
        body.topicData()
                .add(new TopicProduceData()
                        .setPartitionData(
                                Collections.nCopies(BoundedReadable.ELEMENTS_MAX, new PartitionProduceData())));

        assertRejected(frame(ApiKeys.PRODUCE, (short) 9, "c", body), "array elements");
    }

    @Test
    void acceptsApiVersionsOfAnyVersionForResponseInVersion0() {
        for (short version : new short[] {77, Short.MAX_VALUE, -1}) {
            ByteBuffer frame = frame(ApiKeys.API_VERSIONS, (short) 4, "c", new ApiVersionsRequestData());
            frame.putShort(2, version);

            ApiRequest request = decoder.decode(frame);

            assertThat(request.header().apiVersion()).isEqualTo(version);
            assertThat(request.header().responseVersion()).isZero();
        }
    }

    @Test
    void ignoresUnknownTaggedFields() {
        MetadataRequestData known = new MetadataRequestData().setTopics(null);
        MetadataRequestData newer = known.duplicate();
        newer.unknownTaggedFields().add(new RawTaggedField(99, new byte[] {1, 2, 3}));

        MetadataRequestData decoded = (MetadataRequestData)
                decoder.decode(frame(ApiKeys.METADATA, (short) 9, "c", newer)).body();

        assertThat(decoded.topics()).isNull();
    }

    @Test
    void rejectsUnsupportedKeys() {
        for (short key : new short[] {-1, 1, 400, Short.MAX_VALUE, Short.MIN_VALUE}) {
            ByteBuffer frame = frame(ApiKeys.METADATA, (short) 9, "c", new MetadataRequestData());
            frame.putShort(0, key);
            assertRejected(frame, "is not supported");
        }
    }

    @Test
    void rejectsUnsupportedVersions() {
        for (short version : new short[] {-1, 14, Short.MAX_VALUE}) {
            ByteBuffer frame = frame(ApiKeys.METADATA, (short) 9, "c", new MetadataRequestData());
            frame.putShort(2, version);
            assertRejected(frame, "is not supported");
        }
        ByteBuffer produce = frame(ApiKeys.PRODUCE, (short) 3, "c", new ProduceRequestData());
        produce.putShort(2, (short) 2);
        assertRejected(produce, "is not supported");
    }

    @Test
    void ignoresBytesAfterTheLastField() {
        ByteBuffer frame = frame(ApiKeys.METADATA, (short) 9, "c", new MetadataRequestData());
        ByteBuffer longer = ByteBuffer.allocate(frame.remaining() + 3)
                .put(frame.duplicate())
                .put(new byte[] {1, 2, 3})
                .flip();

        assertThat(decoder.decode(longer).body())
                .isEqualTo(decoder.decode(frame).body());
    }

    @Test
    void rejectsTruncatedFrames() {
        ByteBuffer frame = frame(ApiKeys.METADATA, (short) 9, "client", new MetadataRequestData());
        for (int length = 0; length < frame.limit(); length++) {
            assertRejected(frame.slice(0, length), "");
        }
    }

    @Test
    void rejectsTooManyArrayElements() {
        ByteBuffer frame = ByteBuffer.allocate(14 + 3 * BoundedReadable.ELEMENTS_MAX);
        frame.putShort(ApiKeys.METADATA.id).putShort((short) 1).putInt(17).putShort((short) -1);
        frame.putInt(BoundedReadable.ELEMENTS_MAX + 1).position(0);

        assertRejected(frame, "");
    }

    @Test
    void advertisesProduceFromVersion0() {
        VersionRange produce = VersionRange.of(ApiKeys.PRODUCE, (short) 3, (short) 13);

        assertThat(produce.advertisedOldest()).isZero();
        assertThat(produce.contains((short) 2)).isFalse();
    }

    private void assertRejected(ByteBuffer frame, String message) {
        assertThatThrownBy(() -> decoder.decode(frame))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(message);
    }

    private static ByteBuffer bytes(int length) {
        return ByteBuffer.wrap(new byte[length]);
    }

    private static ByteBuffer frame(ApiKeys key, short version, String clientId, ApiMessage body) {
        RequestHeader header = new RequestHeader(key, version, clientId, 17);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int headerSize = header.data().size(cache, header.headerVersion());
        ByteBuffer frame = ByteBuffer.allocate(headerSize + body.size(cache, version));
        ByteBufferAccessor out = new ByteBufferAccessor(frame);
        header.data().write(out, cache, header.headerVersion());
        body.write(out, cache, version);
        return frame.flip();
    }
}
