package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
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

/** A cluster of Apache Kafka or of Millrace on loopback. Each topic has a replica on every broker, up to three. Used by one thread. */
public final class MeasuredCluster implements AutoCloseable {
    /** Both programs refuse a request that creates more than 10,000 partitions. Fewer keep each wait short. */
    private static final int PARTITIONS_PER_REQUEST = 1_000;

    private final BrokerProgram program;
    private final int port;
    private final int brokers;
    private final int replicas;
    private final ServerProcesses processes;
    private int topics;
    private IntFunction<List<String>> commandPrefix = _ -> List.of();

    public MeasuredCluster(BrokerProgram program, int port, int brokers) throws IOException {
        this.program = program;
        this.port = port;
        this.brokers = brokers;
        this.replicas = Math.min(brokers, 3);
        this.processes = new ServerProcesses(Options.path("data"), program.name());
    }

    /** Returns the milliseconds from the start of the processes until a Metadata response names all brokers. */
    public double start() throws Exception {
        return growTo(brokers);
    }

    /** As {@link #start}, for further brokers until so many run. Those of Millrace start one after the other. */
    double growTo(int count) throws Exception {
        List<List<String>> commands = new ArrayList<>();
        for (int i = processes.count(); i < count; i++) {
            commands.add(prepare(i));
        }
        long start = System.nanoTime();
        for (List<String> command : commands) {
            processes.start(command);
            if (!program.isKafka() || processes.count() == count) {
                awaitBrokers(port, processes.count());
            }
        }
        return (System.nanoTime() - start) / 1e6;
    }

    /** Kills the first broker, and starts it again. Returns the seconds from that start until it answers. */
    double crashAndStart() throws Exception {
        processes.kill(0);
        long start = System.nanoTime();
        processes.restart(0);
        awaitBrokers(port, processes.count());
        return (System.nanoTime() - start) / 1e9;
    }

    /** Sets words that precede the command of each broker that starts later, by its id. */
    public void prefixCommands(IntFunction<List<String>> prefix) {
        commandPrefix = prefix;
    }

    /** Configures a new broker, and returns the command that starts it. */
    public List<String> prepare(int broker) throws IOException, InterruptedException {
        requireFree(port + broker);
        List<String> command = new ArrayList<>(commandPrefix.apply(broker));
        command.addAll(program.command(place(broker)));
        return command;
    }

    /** Starts a killed broker again, and waits until it serves. */
    void restart(int broker) throws Exception {
        processes.restart(broker);
        awaitBrokers(port + broker, brokers);
    }

    private void awaitBrokers(int askedPort, int count) throws Exception {
        processes.await(
                "the start of " + name(),
                () -> metadata(askedPort, List.of()).brokers().size() == count);
    }

    /** Otherwise the load would go to a server that this benchmark has not started. */
    static void requireFree(int port) throws IOException {
        try (var socket = new ServerSocket()) {
            socket.bind(LoopbackChannel.address(port));
        } catch (BindException e) {
            throw new IOException(
                    "Cannot listen on port " + port + ": " + e.getMessage() + ". Choose other ports with --port", e);
        }
    }

    BrokerProgram.Place place(int broker) {
        return new BrokerProgram.Place(processes.directory(), port, broker, brokers);
    }

    public String bootstrapServers() {
        return IntStream.range(0, brokers)
                .mapToObj(i -> "127.0.0.1:" + (port + i))
                .collect(Collectors.joining(","));
    }

    /** The settings of a client that connects over TLS, with a certificate. */
    public Map<String, Object> tlsClient() throws IOException, InterruptedException {
        var settings = new HashMap<String, Object>(
                LoopbackCertificate.in(processes.directory()).settings());
        settings.put("security.protocol", "SSL");
        settings.put(
                "bootstrap.servers",
                IntStream.range(0, replicas)
                        .mapToObj(i -> "127.0.0.1:" + place(i).tlsPort())
                        .collect(Collectors.joining(",")));
        return settings;
    }

    private static MetadataResponseData metadata(int brokerPort, List<MetadataRequestTopic> topics) throws IOException {
        try (var connection = LoopbackChannel.connect(brokerPort)) {
            return connection.call(
                    new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false),
                    12,
                    new MetadataResponseData());
        }
    }

    /** @param durable whether a record is flushed before it is acknowledged */
    public LoadTopic createTopic(int partitions, boolean durable) throws Exception {
        if (program.isKafka()) {
            return createTopic(partitions, durable ? Map.of("flush.messages", "1") : Map.of());
        }
        return createTopic(partitions, Map.of("durability", durable ? "disk" : "memory"));
    }

    /** Without settings, Millrace flushes a record before it acknowledges it, and Kafka does not. */
    public LoadTopic createTopic(int partitions, Map<String, String> settings) throws Exception {
        int first = Math.min(partitions, PARTITIONS_PER_REQUEST);
        var topic = new CreatableTopic()
                .setName("load" + ++topics + "x")
                .setNumPartitions(first)
                .setReplicationFactor((short) replicas);
        var configs = new HashMap<>(settings);
        configs.putAll(Map.of("file.delete.delay.ms", "0", "min.insync.replicas", brokers > 1 ? "2" : "1"));
        configs.forEach((key, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
        create(List.of(topic));
        awaitLeaders(topic.name(), first);
        for (int count = first; count < partitions; ) {
            count = Math.min(partitions, count + PARTITIONS_PER_REQUEST);
            addPartitions(topic.name(), count);
            awaitLeaders(topic.name(), count);
        }
        return describe(topic.name());
    }

    private void awaitLeaders(String topic, int partitions) throws Exception {
        processes.await("the leaders of " + topic, () -> isServed(describe(topic), partitions));
    }

    private void addPartitions(String topic, int total) throws IOException {
        var request = new CreatePartitionsRequestData().setTimeoutMs(60_000);
        request.topics()
                .add(new CreatePartitionsTopic().setName(topic).setCount(total).setAssignments(null));
        try (var connection = connect()) {
            connection
                    .call(request, 3, new CreatePartitionsResponseData())
                    .results()
                    .forEach(each -> WireConnection.requireSuccess(each.errorCode()));
        }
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
        return LoopbackChannel.connect(port);
    }

    private LoadTopic describe(String topic) throws IOException {
        MetadataResponseData metadata = metadata(port, List.of(new MetadataRequestTopic().setName(topic)));
        return new LoadTopic(
                topic,
                replicas,
                metadata.topics().find(topic).partitions().stream()
                        .filter(partition -> partition.leaderId() >= 0
                                && partition.isrNodes().size() == replicas)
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
            try (var connection = LoopbackChannel.connect(leader)) {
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

    /** Returns when the topic's files are deleted, so that they do not affect the next measurement. */
    void deleteTopic(LoadTopic topic) throws Exception {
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

    String name() {
        return program.name();
    }

    public ServerProcesses processes() {
        return processes;
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
