package io.millrace.benchmarks.compare;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** The filter of {@link ContinuousFilter} as an application of Kafka Streams, with a thread for each core. */
public final class StreamsFilter {
    private static final ObjectMapper JSON = new ObjectMapper();

    private StreamsFilter() {}

    /** Takes the address of a broker, the input, and the output, which is also the name of the group. */
    public static void main(String[] args) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(args[1], Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .mapValues(StreamsFilter::parse)
                .filter((_, line) -> line.path("level").asText().equals("ERROR"))
                .mapValues(line -> line.retain("service", "message").toString())
                .to(args[2], Produced.with(Serdes.ByteArray(), Serdes.String()));
        new KafkaStreams(
                        builder.build(),
                        new StreamsConfig(Map.of(
                                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                                args[0],
                                StreamsConfig.APPLICATION_ID_CONFIG,
                                args[2],
                                StreamsConfig.NUM_STREAM_THREADS_CONFIG,
                                Runtime.getRuntime().availableProcessors(),
                                StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                                StreamsConfig.EXACTLY_ONCE_V2)))
                .start();
    }

    private static ObjectNode parse(byte[] value) {
        try {
            return (ObjectNode) JSON.readTree(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
