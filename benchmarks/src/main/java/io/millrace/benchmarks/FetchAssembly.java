package io.millrace.benchmarks;

import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.protocol.RequestHeader;
import io.millrace.protocol.ResponseFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the handling of a fetch without the network: from the decoded request to the encoded response. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class FetchAssembly {
    private static final short VERSION = 17;

    @Param({"1", "100"})
    private int partitions;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64 << 10);
    private final RequestHeader header = new RequestHeader(ApiKeys.FETCH, VERSION, VERSION, 1, "benchmark");
    private final FetchRequestData request =
            new FetchRequestData().setMaxWaitMs(0).setSessionEpoch(-1);
    private @Nullable SingleBroker singleBroker;
    private @Nullable FetchHandler handler;

    @Setup
    public void createTopic() throws IOException {
        SingleBroker broker = new SingleBroker(partitions);
        singleBroker = broker;
        handler = broker.fetchHandler();
        FetchTopic topic = new FetchTopic().setTopicId(broker.topicId());
        for (int i = 0; i < partitions; i++) {
            topic.partitions().add(new FetchPartition().setPartition(i).setPartitionMaxBytes(1 << 20));
        }
        request.topics().add(topic);
    }

    @Benchmark
    public int assemble() {
        if (handler == null || singleBroker == null) {
            throw new IllegalStateException("The benchmark is not set up");
        }
        FetchResponseData response = handler.handle(singleBroker.context(VERSION), request)
                .toCompletableFuture()
                .join();
        ResponseFrame frame = new ResponseFrame(header, response);
        frame.writeTo(new SliceReleasingWriter(buffer.clear()));
        return frame.totalSize();
    }

    @TearDown
    public void close() {
        if (singleBroker != null) {
            singleBroker.close();
        }
    }
}
