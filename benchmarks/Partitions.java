import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measures operations of a broker with thousands of partitions. The script benchmarks/partitions runs all of them. */
public final class Partitions {
    private static final String USAGE = """
        usage: java -cp 'LIBS/*' Partitions.java MODE --bootstrap HOST:PORT [OPTIONS] [-- COMMAND...]

          create   create the topics; wait until all partitions have a leader and return offsets
          write    write one record to each partition, with acks=all
          fill     write --gb N to the partitions, in records of --record-bytes
          delete   delete the topics
          idle     assign all partitions to one consumer, and measure the broker's CPU during --seconds without new records
          start    run COMMAND, which must exec the broker; wait until all partitions return offsets. Leaves the broker running
          usage    memory, threads and open files of --pid, and its CPU during --seconds

        options: --topics 1 --partitions 5000 (per topic) --name p --per-request 5000 (topics) --config KEY=VALUE,... --pid PID
                 --probe (also measure the latency of 1,000 records/s to another topic)
        """;
    private static final int TIMEOUT_MS = 120_000;
    private static final int WAIT_SECONDS_MAX = 180;
    private static final long LATEST_OFFSET = -1;

    private final BenchmarkOptions options;
    private final int partitionsPerTopic;
    private final List<String> topics;
    private final long pid;

    private Partitions(BenchmarkOptions options) {
        this.options = options;
        this.partitionsPerTopic = options.number("partitions", 5000);
        this.topics = IntStream.range(0, options.number("topics", 1))
                .mapToObj(i -> options.text("name", "p") + i)
                .toList();
        this.pid = options.number("pid", 0);
    }

    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            fail();
        }
        BenchmarkOptions options = BenchmarkOptions.parse(args);
        Partitions benchmark = new Partitions(options);
        switch (options.mode()) {
            case "create" -> benchmark.runWithProbe(benchmark::create);
            case "write" -> benchmark.runWithProbe(benchmark::write);
            case "fill" -> benchmark.fill();
            case "delete" -> benchmark.runWithProbe(benchmark::delete);
            case "idle" -> benchmark.idle();
            case "start" -> benchmark.start();
            case "usage" ->
                ProcessUsage.addTo(new BenchmarkResult("usage", options), benchmark.pid, options.number("seconds", 0))
                        .print();
            default -> fail();
        }
        System.exit(0);
    }

    private static void fail() {
        System.err.print(USAGE);
        System.exit(2);
    }

    private interface Operation {
        void run(BenchmarkResult result) throws Exception;
    }

    private void runWithProbe(Operation operation) throws Exception {
        BenchmarkResult result = new BenchmarkResult(options.mode(), options);
        if (options.has("probe")) {
            try (KafkaConnection connection = new KafkaConnection(options.bootstrap());
                    LatencyProbe probe = new LatencyProbe(connection, producer(Map.of()))) {
                Thread.sleep(3000);
                probe.reset();
                operation.run(result);
                Thread.sleep(1000);
                probe.addTo(result);
            }
        } else {
            operation.run(result);
        }
        result.print();
    }

    private void create(BenchmarkResult result) throws Exception {
        try (KafkaConnection connection = new KafkaConnection(options.bootstrap())) {
            double cpuBefore = brokerCpuSeconds();
            long start = System.nanoTime();
            int topicsPerRequest = options.number("per-request", 5000);
            for (int i = 0; i < topics.size(); i += topicsPerRequest) {
                create(connection, topics.subList(i, Math.min(topics.size(), i + topicsPerRequest)));
            }
            result.put("create_ms", msSince(start));
            await(() -> allPartitionsHaveLeaders(connection));
            result.put("leaders_ms", msSince(start));
            await(() -> sumOfEndOffsets(connection) >= 0);
            result.put("usable_ms", msSince(start)).put("broker_cpu_s", brokerCpuSeconds() - cpuBefore);
        }
    }

    private void create(KafkaConnection connection, List<String> names) throws IOException {
        String configs = options.text("config", "");
        CreatableTopicCollection creations = new CreatableTopicCollection();
        for (String name : names) {
            CreatableTopic topic = new CreatableTopic()
                    .setName(name)
                    .setNumPartitions(partitionsPerTopic)
                    .setReplicationFactor((short) 1);
            for (String config : configs.isEmpty() ? new String[0] : configs.split(",")) {
                String[] keyAndValue = config.split("=", 2);
                topic.configs()
                        .add(new CreatableTopicConfig().setName(keyAndValue[0]).setValue(keyAndValue[1]));
            }
            creations.add(topic);
        }
        CreateTopicsResponseData response = (CreateTopicsResponseData) connection.send(
                ApiKeys.CREATE_TOPICS,
                (short) 7,
                new CreateTopicsRequestData().setTopics(creations).setTimeoutMs(TIMEOUT_MS));
        for (CreateTopicsResponseData.CreatableTopicResult topic : response.topics()) {
            check(topic.errorCode(), "Cannot create " + topic.name() + " (" + topic.errorMessage() + ")");
        }
    }

    private static void check(short errorCode, String message) throws IOException {
        if (errorCode != 0) {
            throw new IOException(message + ": " + Errors.forCode(errorCode));
        }
    }

    private void write(BenchmarkResult result) throws Exception {
        double cpuBefore = brokerCpuSeconds();
        AtomicInteger failed = new AtomicInteger();
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of())) {
            producer.partitionsFor(topics.getFirst());
            long start = System.nanoTime();
            for (TopicPartition partition : allPartitions()) {
                send(producer, partition, new byte[100], failed);
            }
            producer.flush();
            result.put("write_ms", msSince(start))
                    .put("failed", failed.get())
                    .put("broker_cpu_s", brokerCpuSeconds() - cpuBefore);
        }
    }

    private void fill() throws Exception {
        byte[] value = new byte[options.number("record-bytes", 262_144)];
        new Random(1).nextBytes(value);
        long records = (long) (Double.parseDouble(options.text("gb", "1")) * 1e9 / value.length);
        List<TopicPartition> partitions = allPartitions();
        Map<String, Object> config = Map.of(
                "max.request.size", 8_000_000,
                "batch.size", 1_000_000,
                "buffer.memory", 128_000_000,
                "delivery.timeout.ms", 600_000);
        AtomicInteger failed = new AtomicInteger();
        long start = System.nanoTime();
        try (KafkaProducer<byte[], byte[]> producer = producer(config)) {
            for (long i = 0; i < records; i++) {
                send(producer, partitions.get((int) (i % partitions.size())), value, failed);
            }
        }
        new BenchmarkResult("fill", options)
                .put("fill_ms", msSince(start))
                .put("failed", failed.get())
                .print();
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer, TopicPartition partition, byte[] value, AtomicInteger failed) {
        producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value), (_, failure) -> {
            if (failure != null) {
                failed.incrementAndGet();
            }
        });
    }

    private void delete(BenchmarkResult result) throws Exception {
        try (KafkaConnection connection = new KafkaConnection(options.bootstrap())) {
            double cpuBefore = brokerCpuSeconds();
            long start = System.nanoTime();
            List<DeleteTopicState> deletions = topics.stream()
                    .map(name -> new DeleteTopicState().setName(name))
                    .toList();
            DeleteTopicsResponseData response = (DeleteTopicsResponseData) connection.send(
                    ApiKeys.DELETE_TOPICS,
                    (short) 6,
                    new DeleteTopicsRequestData().setTopics(deletions).setTimeoutMs(TIMEOUT_MS));
            for (DeleteTopicsResponseData.DeletableTopicResult topic : response.responses()) {
                check(topic.errorCode(), "Cannot delete " + topic.name());
            }
            result.put("delete_ms", msSince(start)).put("broker_cpu_s", brokerCpuSeconds() - cpuBefore);
        }
    }

    private void idle() throws Exception {
        int seconds = options.number("seconds", 30);
        Duration pollTimeout = Duration.ofMillis(500);
        BenchmarkResult result = new BenchmarkResult("idle consumer", options);
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                options.bootstrap(),
                "max.partition.fetch.bytes",
                65_536,
                "auto.offset.reset",
                "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            double cpuBefore = brokerCpuSeconds();
            long start = System.nanoTime();
            consumer.assign(allPartitions());
            long existing = sum(consumer.endOffsets(consumer.assignment()))
                    - sum(consumer.beginningOffsets(consumer.assignment()));
            long records = 0;
            while (records < existing && msSince(start) < TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX)) {
                records += consumer.poll(pollTimeout).count();
            }
            result.put("records", records)
                    .put("read_cpu_s", brokerCpuSeconds() - cpuBefore)
                    .put("read_ms", msSince(start));
            double cpuWhenRead = brokerCpuSeconds();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            while (System.nanoTime() < end) {
                consumer.poll(pollTimeout);
            }
            result.put("idle_cpu_s_per_min", (brokerCpuSeconds() - cpuWhenRead) * 60 / seconds);
        }
        result.print();
    }

    private static long sum(Map<TopicPartition, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }

    private void start() throws Exception {
        // Load the classes before the clock starts.
        new MetadataResponseData();
        ApiKeys.METADATA.latestVersion();
        Process broker = new ProcessBuilder(options.command())
                .redirectErrorStream(true)
                .redirectOutput(new File(options.text("log", "/dev/null")))
                .start();
        long start = System.nanoTime();
        BenchmarkResult result = new BenchmarkResult("start", options).put("pid", broker.pid());
        try (KafkaConnection connection = connect(broker, start)) {
            await(() -> !metadata(connection, List.of()).brokers().isEmpty());
            result.put("first_answer_ms", msSince(start)).put("cpu_s", ProcessUsage.cpuSeconds(broker.pid()));
            await(() -> allPartitionsHaveLeaders(connection));
            result.put("leaders_ms", msSince(start));
            await(() -> sumOfEndOffsets(connection) >= 0);
            result.put("all_usable_ms", msSince(start))
                    .put("cpu_s_usable", ProcessUsage.cpuSeconds(broker.pid()))
                    .put("end_offsets", sumOfEndOffsets(connection));
        }
        ProcessUsage.addTo(result, broker.pid(), options.number("seconds", 0)).print();
    }

    private KafkaConnection connect(Process broker, long start) throws Exception {
        while (true) {
            try {
                return new KafkaConnection(options.bootstrap());
            } catch (IOException notListening) {
                if (!broker.isAlive() || msSince(start) > TimeUnit.SECONDS.toMillis(WAIT_SECONDS_MAX)) {
                    throw notListening;
                }
                Thread.sleep(2);
            }
        }
    }

    private interface Condition {
        boolean isMet() throws Exception;
    }

    private static void await(Condition condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);
        while (!condition.isMet()) {
            if (System.nanoTime() > end) {
                throw new IOException("The partitions were not available after " + WAIT_SECONDS_MAX + " s");
            }
            Thread.sleep(20);
        }
    }

    private boolean allPartitionsHaveLeaders(KafkaConnection connection) throws IOException {
        long led = metadata(connection, topics).topics().stream()
                .filter(topic -> topic.errorCode() == 0)
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leaderId() >= 0 && partition.errorCode() == 0)
                .count();
        return led == (long) partitionsPerTopic * topics.size();
    }

    private static MetadataResponseData metadata(KafkaConnection connection, List<String> names) throws IOException {
        MetadataRequestData request = new MetadataRequestData()
                .setTopics(names.stream()
                        .map(name -> new MetadataRequestTopic().setName(name))
                        .toList())
                .setAllowAutoTopicCreation(false);
        return (MetadataResponseData) connection.send(ApiKeys.METADATA, (short) 12, request);
    }

    /** Returns -1 while a partition has no offset. */
    private long sumOfEndOffsets(KafkaConnection connection) throws IOException {
        List<ListOffsetsTopic> requested = new ArrayList<>();
        for (String name : topics) {
            ListOffsetsTopic topic = new ListOffsetsTopic().setName(name);
            for (int i = 0; i < partitionsPerTopic; i++) {
                topic.partitions()
                        .add(new ListOffsetsPartition().setPartitionIndex(i).setTimestamp(LATEST_OFFSET));
            }
            requested.add(topic);
        }
        ListOffsetsResponseData response = (ListOffsetsResponseData) connection.send(
                ApiKeys.LIST_OFFSETS,
                (short) 7,
                new ListOffsetsRequestData().setReplicaId(-1).setTopics(requested));
        long sum = 0;
        for (ListOffsetsResponseData.ListOffsetsTopicResponse topic : response.topics()) {
            for (ListOffsetsResponseData.ListOffsetsPartitionResponse partition : topic.partitions()) {
                if (partition.errorCode() != 0) {
                    return -1;
                }
                sum += partition.offset();
            }
        }
        return sum;
    }

    private List<TopicPartition> allPartitions() {
        return topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, partitionsPerTopic).mapToObj(index -> new TopicPartition(topic, index)))
                .toList();
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> config) {
        Map<String, Object> complete = new HashMap<>(config);
        complete.put("bootstrap.servers", options.bootstrap());
        complete.put("acks", "all");
        return new KafkaProducer<>(complete, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** 0 without --pid. */
    private double brokerCpuSeconds() throws IOException {
        return pid == 0 ? 0 : ProcessUsage.cpuSeconds(pid);
    }

    private static double msSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }
}
