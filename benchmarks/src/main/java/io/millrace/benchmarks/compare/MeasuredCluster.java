package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/** One or three brokers of Apache Kafka or of Millrace. Each topic has a replica on every broker. */
final class MeasuredCluster implements Contender {
    static final String KAFKA = "Kafka";
    static final String MILLRACE = "Millrace";
    /** Another version of Millrace. */
    static final String BASELINE = "Baseline";

    private final String name;
    private final int port;
    private final int brokers;
    private final ServerProcesses processes;
    private int topics;

    MeasuredCluster(String name, Path work, int port, int brokers) throws IOException {
        this.name = name;
        this.port = port;
        this.brokers = brokers;
        this.processes = new ServerProcesses(work, name);
    }

    /** Returns the milliseconds from the start of the processes until a Metadata response names all brokers. */
    double start(BrokerPrograms programs) throws Exception {
        List<List<String>> commands = new ArrayList<>();
        for (int i = 0; i < brokers; i++) {
            var place = new BrokerPrograms.Place(processes.directory(), port, i, brokers);
            commands.add(name.equals(KAFKA) ? programs.kafka(place) : programs.millrace(place));
        }
        long start = System.nanoTime();
        for (int i = 0; i < brokers; i++) {
            processes.start(commands.get(i));
            int started = i + 1;
            if (!name.equals(KAFKA) || started == brokers) {
                processes.await(
                        "the start of " + name,
                        () -> metadata(port, List.of()).brokers().size() == started);
            }
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private static MetadataResponseData metadata(int brokerPort, List<MetadataRequestTopic> topics) throws IOException {
        try (var connection = new WireConnection(brokerPort)) {
            return connection.call(
                    new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false),
                    12,
                    new MetadataResponseData());
        }
    }

    @Override
    public LoadTopic createTopic(int partitions, boolean durable) throws Exception {
        var topic = new CreatableTopic()
                .setName("load" + ++topics + "x")
                .setNumPartitions(partitions)
                .setReplicationFactor((short) brokers);
        var configs =
                new HashMap<>(Map.of("file.delete.delay.ms", "0", "min.insync.replicas", brokers > 1 ? "2" : "1"));
        if (!name.equals(KAFKA)) {
            configs.put("durability", durable ? "disk" : "memory");
        } else if (durable) {
            configs.put("flush.messages", "1");
        }
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        create(List.of(topic));
        processes.await("the leaders of " + topic.name(), () -> isServed(describe(topic.name()), partitions));
        return describe(topic.name());
    }

    void create(List<CreatableTopic> created) throws IOException {
        var request = new CreateTopicsRequestData().setTimeoutMs(60_000);
        request.topics().addAll(created);
        try (var connection = connect()) {
            connection
                    .call(request, 7, new CreateTopicsResponseData())
                    .topics()
                    .forEach(each -> WireConnection.requireSuccess(each.errorCode()));
        }
    }

    WireConnection connect() throws IOException {
        return new WireConnection(port);
    }

    private LoadTopic describe(String topic) throws IOException {
        MetadataResponseData metadata = metadata(port, List.of(new MetadataRequestTopic().setName(topic)));
        return new LoadTopic(
                topic,
                brokers,
                metadata.topics().find(topic).partitions().stream()
                        .filter(partition -> partition.leaderId() >= 0
                                && partition.isrNodes().size() == brokers)
                        .sorted(Comparator.comparingInt(MetadataResponsePartition::partitionIndex))
                        .map(partition ->
                                metadata.brokers().find(partition.leaderId()).port())
                        .toList());
    }

    /** Brokers name a leader before it accepts requests. */
    private static boolean isServed(LoadTopic topic, int partitions) throws IOException {
        var asked = new ListOffsetsTopic().setName(topic.name());
        IntStream.range(0, partitions)
                .forEach(i -> asked.partitions()
                        .add(new ListOffsetsPartition().setPartitionIndex(i).setTimestamp(-1)));
        var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(asked));
        long served = 0;
        for (int leader : Set.copyOf(topic.leaderPorts())) {
            try (var connection = new WireConnection(leader)) {
                served +=
                        connection
                                .call(request, 7, new ListOffsetsResponseData())
                                .topics()
                                .getFirst()
                                .partitions()
                                .stream()
                                .filter(partition -> partition.errorCode() == 0)
                                .count();
            }
        }
        return served == partitions && topic.partitions() == partitions;
    }

    @Override
    public void deleteTopic(LoadTopic topic) throws Exception {
        try (var connection = connect()) {
            var request = new DeleteTopicsRequestData()
                    .setTopicNames(List.of(topic.name()))
                    .setTimeoutMs(60_000);
            connection
                    .call(request, 5, new DeleteTopicsResponseData())
                    .responses()
                    .forEach(each -> WireConnection.requireSuccess(each.errorCode()));
        }
        processes.await("the deletion of " + topic.name(), () -> {
            try (Stream<Path> files = Files.walk(processes.directory(), 3)) {
                return files.noneMatch(file -> file.toString().contains(topic.name()));
            } catch (UncheckedIOException deletedMeanwhile) {
                throw new IOException(deletedMeanwhile);
            }
        });
    }

    @Override
    public boolean deliversRecords() {
        return true;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ServerProcesses processes() {
        return processes;
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
