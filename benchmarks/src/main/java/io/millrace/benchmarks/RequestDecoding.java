package io.millrace.benchmarks;

import io.millrace.protocol.ApiRegistry;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestUtils;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the decoding of a produce request with one batch for each of its partitions. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RequestDecoding {
    private static final short VERSION = 13;

    private final RequestDecoder decoder = new RequestDecoder(
            new ApiRegistry(List.of(ApiRegistry.VersionRange.of(ApiKeys.PRODUCE, VERSION, VERSION))));

    @Param({"1", "100"})
    private int partitions;

    private ByteBuffer frame = ByteBuffer.allocate(0);

    @Setup
    public void encode() {
        var topic = new TopicProduceData().setTopicId(Uuid.ONE_UUID);
        for (int i = 0; i < partitions; i++) {
            topic.partitionData()
                    .add(new PartitionProduceData()
                            .setIndex(i)
                            .setRecords(MemoryRecords.readableRecords(BenchmarkBatches.batch("none", 10, 0))));
        }
        var request = new ProduceRequestData();
        request.topicData().add(topic);
        var header = new RequestHeaderData()
                .setRequestApiKey(ApiKeys.PRODUCE.id)
                .setRequestApiVersion(VERSION)
                .setClientId("producer-1");
        ByteBuffer bytes =
                RequestUtils.serialize(header, ApiKeys.PRODUCE.requestHeaderVersion(VERSION), request, VERSION);
        frame = ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip();
    }

    @Benchmark
    public ApiRequest decode() {
        return decoder.decode(frame.duplicate());
    }
}
