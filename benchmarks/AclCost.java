import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Compares the CPU time of two new brokers for the same produce and fetch requests, with one batch each, by default of 16 KB. The second
 * broker gets 10,000 ACLs. Requests alternate between the two in short bursts, so that both see the same background load.
 *
 * <pre>
 * AclCost.java acls --without HOST:PORT --without-pid PID --with HOST:PORT --with-pid PID [--rounds 5] [--records 150]
 * </pre>
 *
 * The second broker needs {@code super.users=User:nobody} and {@code allow.everyone.if.no.acl.found=true}.
 */
final class AclCost {
    private static final int ACLS = 10_000;
    private static final int BURST = 50;
    private static final short VERSION = 12;

    private record Broker(Admin admin, KafkaConnection connection, int pid) implements AutoCloseable {
        static Broker connect(BenchmarkOptions options, String name) throws IOException {
            String address = options.text(name, "");
            return new Broker(
                    Admin.create(Map.of("bootstrap.servers", address)),
                    new KafkaConnection(address),
                    options.number(name + "-pid", 0));
        }

        @Override
        public void close() throws IOException {
            admin.close();
            connection.close();
        }
    }

    private interface Request {
        Errors send(Broker broker, int offset) throws IOException;
    }

    public static void main(String[] args) throws Exception {
        BenchmarkOptions options = BenchmarkOptions.parse(args);
        try (Broker without = Broker.connect(options, "without");
                Broker with = Broker.connect(options, "with")) {
            createAcls(with);
            List<Broker> brokers = List.of(without, with);
            MemoryRecords batch = batch(options.number("records", 150));
            round(options, brokers, "load-small", batch(1), 200_000);
            round(options, brokers, "load-warm", batch, 20_000);
            for (int i = 0; i < options.number("rounds", 5); i++) {
                round(options, brokers, "load-" + i, batch, 30_000).forEach(BenchmarkResult::print);
            }
        }
    }

    /** A tenth of the ACLs match the measured topics, for other users. */
    private static void createAcls(Broker broker) throws Exception {
        List<AclBinding> acls = new ArrayList<>(List.of(acl("load-", PatternType.PREFIXED, "ANONYMOUS")));
        for (int i = 1; i < ACLS; i++) {
            acls.add(acl(
                    i % 10 == 0 ? "load-" : "team-" + i,
                    i % 2 == 0 ? PatternType.PREFIXED : PatternType.LITERAL,
                    "user-" + i));
        }
        for (int i = 0; i < ACLS; i += 1000) {
            broker.admin().createAcls(acls.subList(i, i + 1000)).all().get();
        }
        if (produce(broker, "team-1", batch(1)) != Errors.TOPIC_AUTHORIZATION_FAILED) {
            throw new IllegalStateException(
                    "The ACLs do not apply to this client. Start the broker with super.users=User:nobody.");
        }
    }

    private static AclBinding acl(String topic, PatternType type, String user) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, type),
                new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static MemoryRecords batch(int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        Arrays.fill(records, new SimpleRecord(System.currentTimeMillis(), new byte[100]));
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    private static List<BenchmarkResult> round(
            BenchmarkOptions options, List<Broker> brokers, String topic, MemoryRecords batch, int requests)
            throws Exception {
        for (Broker broker : brokers) {
            broker.admin()
                    .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                    .all()
                    .get();
        }
        var produced = new BenchmarkResult("produce", options);
        var fetched = new BenchmarkResult("fetch", options);
        measure(brokers, batch, requests, (broker, _) -> produce(broker, topic, batch), produced);
        measure(
                brokers,
                batch,
                requests,
                (broker, offset) -> fetch(broker, topic, offset, batch.sizeInBytes()),
                fetched);
        for (Broker broker : brokers) {
            broker.admin().deleteTopics(List.of(topic)).all().get();
        }
        return List.of(produced, fetched);
    }

    private static void measure(
            List<Broker> brokers, MemoryRecords batch, int requests, Request request, BenchmarkResult result)
            throws IOException {
        int records = batch.firstBatch().countOrNull();
        double without = -ProcessUsage.cpuSeconds(brokers.getFirst().pid());
        double with = -ProcessUsage.cpuSeconds(brokers.getLast().pid());
        for (int first = 0; first < requests; first += BURST) {
            for (Broker broker : brokers) {
                for (int i = first; i < first + BURST; i++) {
                    request.send(broker, i * records).maybeThrow();
                }
            }
        }
        without += ProcessUsage.cpuSeconds(brokers.getFirst().pid());
        with += ProcessUsage.cpuSeconds(brokers.getLast().pid());
        double gb = requests * (batch.sizeInBytes() / 1e9);
        result.put("cpu_s_per_gb_without", without / gb)
                .put("cpu_s_per_gb_with", with / gb)
                .put("percent_more", 100 * (with / without - 1));
    }

    private static Errors produce(Broker broker, String topic, MemoryRecords batch) throws IOException {
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        var response = (ProduceResponseData) broker.connection().send(ApiKeys.PRODUCE, VERSION, request);
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    private static Errors fetch(Broker broker, String topic, int offset, int bytes) throws IOException {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(bytes);
        var request = new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
        var response = (FetchResponseData) broker.connection().send(ApiKeys.FETCH, VERSION, request);
        var fetched = response.responses().getFirst().partitions().getFirst();
        if (fetched.errorCode() == 0 && fetched.records().sizeInBytes() != bytes) {
            throw new IllegalStateException(
                    "Fetched " + fetched.records().sizeInBytes() + " bytes instead of " + bytes);
        }
        return Errors.forCode(fetched.errorCode());
    }
}
