package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/** Measures what a new Millrace broker needs for a usual size of each kind of load, and for ten times that. */
final class Growth {
    private interface Scenario {
        /** Connections that are added to {@code kept} stay open until the memory is measured. */
        void run(MeasuredCluster broker, int size, List<AutoCloseable> kept) throws Exception;
    }

    private final ResultTable results =
            new ResultTable(List.of("n", "10 n"), List.of(new ResultTable.Ratio("10 n", "n")));

    ResultTable run() throws Exception {
        int size = Options.number("size");
        if (size < 10) {
            throw new IllegalArgumentException(
                    "--size must be at least 10, because the groups are a tenth of it, not " + size);
        }
        var plain = BrokerProgram.millrace(false);
        measure("partitions, created and written to", plain, size, Growth::partitions);
        measure("topics, created and listed 100 times", plain, size, Growth::topics);
        measure("connections with one request each", plain, size, Growth::connections);
        measure("TLS connections with one request each", BrokerProgram.millrace(true), size, Growth::tlsConnections);
        measure("groups of 3 members, until stable", plain, size / 10, (broker, n, _) -> GroupLoad.run(broker, n, 3));
        measure("members in one group, until stable", plain, size / 10, (broker, n, _) -> GroupLoad.run(broker, 1, n));
        return results;
    }

    private void measure(String load, BrokerProgram program, int size, Scenario scenario) throws Exception {
        String name = String.format(Locale.ROOT, "n = %,d %s", size, load);
        int rounds = Options.selects("loads", name) ? Options.number("rounds") : 0;
        for (int round = 0; round < rounds; round++) {
            measure(name, "n", program, size, scenario);
            measure(name, "10 n", program, 10 * size, scenario);
        }
    }

    private void measure(String name, String column, BrokerProgram program, int size, Scenario scenario)
            throws Exception {
        List<AutoCloseable> kept = new ArrayList<>();
        try (var broker = new MeasuredCluster(program, Options.number("port"), 1)) {
            broker.start();
            ServerProcesses process = broker.processes();
            double heapMb = process.heapMb();
            double cpuSeconds = process.cpuSeconds();
            long start = System.nanoTime();
            scenario.run(broker, size, kept);
            results.add(name + ": s", column, (System.nanoTime() - start) / 1e9);
            results.add(name + ": CPU-s", column, process.cpuSeconds() - cpuSeconds);
            results.add(name + ": added heap, MB", column, process.heapMb() - heapMb);
        } finally {
            for (AutoCloseable connection : kept) {
                connection.close();
            }
        }
    }

    private static void partitions(MeasuredCluster broker, int size, List<AutoCloseable> kept) throws Exception {
        WireConnection connection = broker.connect();
        kept.add(connection);
        EncodedProduce request = new ProduceLoad(1, 100, 1, true).request(broker.createTopic(size, false));
        for (int partition = 0; partition < size; partition++) {
            connection.send(request.to(partition));
            EncodedProduce.awaitAcknowledgement(connection);
        }
    }

    private static void topics(MeasuredCluster broker, int size, List<AutoCloseable> kept) throws IOException {
        WireConnection connection = broker.connect();
        kept.add(connection);
        broker.create(IntStream.range(0, size)
                .mapToObj(i -> new CreatableTopic()
                        .setName("topic-" + i)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1))
                .toList());
        for (int i = 0; i < 100; i++) {
            int listed = connection
                    .call(new MetadataRequestData().setTopics(null), 12, new MetadataResponseData())
                    .topics()
                    .size();
            if (listed < size) {
                throw new IllegalStateException("The broker lists " + listed + " of " + size + " topics");
            }
        }
    }

    private static void tlsConnections(MeasuredCluster broker, int size, List<AutoCloseable> kept) throws Exception {
        BrokerProgram.Place place = broker.place(0);
        var connections = new TlsConnections(
                place.tlsPort(), LoopbackCertificate.in(place.directory()).pem());
        for (int i = 0; i < size; i++) {
            kept.add(connections.open());
        }
    }

    private static void connections(MeasuredCluster broker, int size, List<AutoCloseable> kept) throws IOException {
        for (int i = 0; i < size; i++) {
            WireConnection connection = broker.connect();
            kept.add(connection);
            WireConnection.requireSuccess(connection
                    .call(new ApiVersionsRequestData(), 2, new ApiVersionsResponseData())
                    .errorCode());
        }
    }
}
