import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Measures offset commits, for benchmarks/group-commits. The broker's __consumer_offsets must have one partition. */
public final class GroupCommits {
    private static final String USAGE = """
        usage: java -cp 'LIBS/*' GroupCommits.java MODE

          commit HOST:PORT CLIENTS SECONDS   throughput and latency of clients that commit the offset of one partition in a loop
          fill HOST:PORT COMMITS             commit this many offsets
          load HOST:PORT                     wait for the broker, and measure until it has loaded the committed offsets
        """;
    private static final String TOPIC = "committed";
    private static final int PARTITIONS = 100;
    private static final int FILLED_GROUPS = 1_000;
    private static final short COMMIT_VERSION = 9;
    private static final short FETCH_VERSION = 9;
    private static final int COMMITS_PER_CLIENT_MAX = 2_000_000;

    private GroupCommits() {}

    public static void main(String[] args) throws Exception {
        switch (args.length == 0 ? "" : args[0]) {
            case "commit" -> commit(args[1], Integer.parseInt(args[2]), Integer.parseInt(args[3]));
            case "fill" -> fill(args[1], Integer.parseInt(args[2]));
            case "load" -> load(args[1]);
            default -> {
                System.err.print(USAGE);
                System.exit(2);
            }
        }
    }

    private static void commit(String address, int clients, int seconds) throws Exception {
        createTopics(address);
        runClients(address, clients, 3); // warm-up
        long[] nanos = runClients(address, clients, seconds);
        System.out.printf(
                "%d clients: %.0f commits/s, p50 %.2f ms, p99 %.2f ms%n",
                clients,
                (double) nanos.length / seconds,
                nanos[nanos.length / 2] / 1e6,
                nanos[nanos.length * 99 / 100] / 1e6);
    }

    /** Returns the sorted latencies. Each client has a group of its own. */
    private static long[] runClients(String address, int clients, int seconds) throws InterruptedException {
        List<long[]> latencies = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        for (int i = 0; i < clients; i++) {
            String group = "g" + i;
            threads.add(Thread.ofPlatform().daemon().start(() -> {
                long[] nanos = commitUntil(end, address, group);
                synchronized (latencies) {
                    latencies.add(nanos);
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return latencies.stream().flatMapToLong(Arrays::stream).sorted().toArray();
    }

    private static long[] commitUntil(long end, String address, String group) {
        long[] nanos = new long[COMMITS_PER_CLIENT_MAX];
        int count = 0;
        try (KafkaConnection connection = new KafkaConnection(address)) {
            long start = System.nanoTime();
            while (start < end && count < nanos.length) {
                commit(connection, group, count, 1);
                long now = System.nanoTime();
                nanos[count++] = now - start;
                start = now;
            }
        } catch (IOException e) {
            throw new IllegalStateException("A client of " + address + " failed", e);
        }
        return Arrays.copyOf(nanos, count);
    }

    private static void fill(String address, int commits) throws Exception {
        createTopics(address);
        try (KafkaConnection connection = new KafkaConnection(address)) {
            for (int i = 0; i < commits / PARTITIONS; i++) {
                commit(connection, "filled" + i % FILLED_GROUPS, i, PARTITIONS);
            }
        }
    }

    /** Measures from the first accepted connection until the offsets of a group can be fetched. */
    private static void load(String address) throws Exception {
        System.out.println("waiting for " + address);
        long start = 0;
        while (true) {
            try (KafkaConnection connection = new KafkaConnection(address)) {
                start = start == 0 ? System.nanoTime() : start;
                while (fetchError(connection, "filled1") != Errors.NONE) {
                    Thread.sleep(2);
                }
                System.out.printf(
                        "offsets available %d ms after the first connection%n",
                        (System.nanoTime() - start) / 1_000_000);
                return;
            } catch (IOException notReady) {
                Thread.sleep(5);
            }
        }
    }

    private static void createTopics(String address) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            try {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                        .all()
                        .get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
            }
            try {
                admin.describeConsumerGroups(List.of("g0")).all().get(); // creates __consumer_offsets
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof GroupIdNotFoundException)) {
                    throw e;
                }
            }
        }
    }

    private static void commit(KafkaConnection connection, String group, long offset, int partitions)
            throws IOException {
        OffsetCommitRequestTopic topic = new OffsetCommitRequestTopic()
                .setName(TOPIC)
                .setPartitions(IntStream.range(0, partitions)
                        .mapToObj(index -> new OffsetCommitRequestPartition()
                                .setPartitionIndex(index)
                                .setCommittedOffset(offset))
                        .toList());
        OffsetCommitRequestData request =
                new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(topic));
        Errors error;
        do {
            OffsetCommitResponseData response =
                    (OffsetCommitResponseData) connection.send(ApiKeys.OFFSET_COMMIT, COMMIT_VERSION, request);
            error = Errors.forCode(
                    response.topics().getFirst().partitions().getFirst().errorCode());
        } while (error.exception() instanceof RetriableException);
        if (error != Errors.NONE) {
            throw new IOException("The broker rejected an offset commit: " + error);
        }
    }

    private static Errors fetchError(KafkaConnection connection, String group) throws IOException {
        OffsetFetchRequestTopics topic =
                new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(List.of(0));
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(topic))));
        OffsetFetchResponseData response =
                (OffsetFetchResponseData) connection.send(ApiKeys.OFFSET_FETCH, FETCH_VERSION, request);
        return Errors.forCode(response.groups().getFirst().errorCode());
    }
}
