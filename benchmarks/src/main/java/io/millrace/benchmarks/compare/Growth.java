package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/** Measures what a new Millrace broker needs for a usual size of each kind of load, and for ten times that. Started by benchmarks/growth. */
public final class Growth {
    private interface Scenario {
        /** Connections that are added to {@code kept} stay open until the memory is measured. */
        void run(MeasuredCluster broker, int size, List<WireConnection> kept) throws Exception;
    }

    private final ResultTable results =
            new ResultTable(List.of("n", "10 n"), List.of(new ResultTable.Ratio("10 n", "n")));
    private final BrokerPrograms programs;
    private final Path work;

    private Growth(Path root, Path work) {
        this.programs = new BrokerPrograms(root);
        this.work = work;
    }

    /** Takes the clone and a directory for the data. */
    public static void main(String[] args) throws Exception {
        var growth = new Growth(Path.of(args[0]), Path.of(args[1]));
        int size = Integer.parseInt(Comparison.setting("SIZE", "1000"));
        if (size < 10) {
            throw new IllegalArgumentException("SIZE must be at least 10, because the groups are a tenth of it");
        }
        growth.measure("partitions, created and written to", size, Growth::partitions);
        growth.measure("topics, created and listed 100 times", size, Growth::topics);
        growth.measure("connections with one request each", size, Growth::connections);
        growth.measure("groups of 3 members, until stable", size / 10, (broker, n, _) -> GroupLoad.run(broker, n, 3));
        growth.measure("members in one group, until stable", size / 10, (broker, n, _) -> GroupLoad.run(broker, 1, n));
        System.out.print(growth.results.markdown());
    }

    private void measure(String load, int size, Scenario scenario) throws Exception {
        String name = String.format(Locale.ROOT, "n = %,d %s", size, load);
        for (int round = 0; round < Integer.parseInt(Comparison.setting("ROUNDS", "3")); round++) {
            measure(name, "n", size, scenario);
            measure(name, "10 n", 10 * size, scenario);
        }
    }

    private void measure(String name, String column, int size, Scenario scenario) throws Exception {
        List<WireConnection> kept = new ArrayList<>();
        try (var broker = new MeasuredCluster(
                MeasuredCluster.MILLRACE, work, Integer.parseInt(Comparison.setting("PORT", "19400")), 1)) {
            broker.start(programs);
            ServerProcesses process = broker.processes();
            double heapMb = process.heapMb();
            double cpuSeconds = process.cpuSeconds();
            long start = System.nanoTime();
            scenario.run(broker, size, kept);
            results.add(name + ": s", column, (System.nanoTime() - start) / 1e9);
            results.add(name + ": CPU-s", column, process.cpuSeconds() - cpuSeconds);
            results.add(name + ": added heap, MB", column, process.heapMb() - heapMb);
        } finally {
            for (WireConnection connection : kept) {
                connection.close();
            }
        }
    }

    private static void partitions(MeasuredCluster broker, int size, List<WireConnection> kept) throws Exception {
        kept.add(broker.connect());
        for (ByteBuffer request : new ProduceLoad(1, 100, 1, true).requests(broker.createTopic(size, false))) {
            kept.getFirst().send(request);
            ProduceLoad.awaitAcknowledgement(kept.getFirst());
        }
    }

    private static void topics(MeasuredCluster broker, int size, List<WireConnection> kept) throws IOException {
        kept.add(broker.connect());
        broker.create(IntStream.range(0, size)
                .mapToObj(i -> new CreatableTopic()
                        .setName("topic-" + i)
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1))
                .toList());
        for (int i = 0; i < 100; i++) {
            int listed = kept.getFirst()
                    .call(new MetadataRequestData().setTopics(null), 12, new MetadataResponseData())
                    .topics()
                    .size();
            if (listed < size) {
                throw new IllegalStateException("The broker lists " + listed + " of " + size + " topics");
            }
        }
    }

    private static void connections(MeasuredCluster broker, int size, List<WireConnection> kept) throws IOException {
        for (int i = 0; i < size; i++) {
            kept.add(broker.connect());
            WireConnection.requireSuccess(kept.getLast()
                    .call(new ApiVersionsRequestData(), 2, new ApiVersionsResponseData())
                    .errorCode());
        }
    }
}
