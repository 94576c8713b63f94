package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Brokers go on while nobody reads their log, and while the name server fails. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class BlockedSurroundingsIT {
    /** Their lines are more than a pipe and the broker's queue hold. */
    private static final int TOPICS = 5_500;

    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void brokerWorksWhileNobodyReadsItsLogAndThenCountsTheDroppedLines() throws IOException {
        Path readerFile = directory.resolve("reader");
        var piped = new Host(
                Host.LOCAL.address(),
                List.of("bash", "-c", "exec \"$@\" > >(echo $BASHPID >\"$0\"; exec cat) 2>&1", readerFile.toString()));
        try (var broker = StartedBroker.start(piped, "unread-log", Map.of())) {
            String reader = Files.readString(readerFile).strip();
            ForkedCommand.of("kill", "-STOP", reader).run().assertSucceeded();
            try {
                createTopicsAutomatically(new JavaClients(broker.bootstrap()));
            } finally {
                ForkedCommand.of("kill", "-CONT", reader).run().assertSucceeded();
            }

            Awaitility.await("a line or a count for each topic").atMost(LIMIT).untilAsserted(() -> {
                String log = broker.log();
                int dropped = Pattern.compile("Dropped (\\d+) lines")
                        .matcher(log)
                        .results()
                        .mapToInt(count -> Integer.parseInt(count.group(1)))
                        .sum();
                assertThat(dropped).isPositive();
                assertThat(dropped
                                + log.lines()
                                        .filter(line -> line.contains("Created topic t-"))
                                        .count())
                        .isGreaterThanOrEqualTo(TOPICS);
            });
        }
    }

    private static void createTopicsAutomatically(JavaClients clients) {
        try (var consumer = clients.consumer(Map.of("group.id", "readers", "allow.auto.create.topics", true));
                var admin = clients.admin()) {
            consumer.subscribe(
                    IntStream.range(0, TOPICS).mapToObj(i -> "t-" + i).toList());
            Awaitility.await("all topics").atMost(LIMIT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(200));
                return done(admin.listTopics().names()).size() == TOPICS;
            });
        }
    }

    @Test
    void brokersConnectToTheLastAddressesWhenNamesStopResolving() throws IOException {
        String names = "127.0.0.1 broker-0.test broker-1.test broker-2.test\n";
        Path ofBrokers = Files.writeString(directory.resolve("hosts"), names);
        Path ofClient = Files.writeString(directory.resolve("client-hosts"), names);
        List<String> prefix = List.of(
                "env",
                "MILLRACE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Dsun.net.inetaddr.ttl=0 -Djdk.net.hosts.file="
                        + ofBrokers);
        try (var cluster = StartedCluster.start("names", 0, Map.of())) {
            for (int id = 0; id < 3; id++) {
                cluster.addBroker(
                        "names",
                        new Host(Host.LOCAL.address(), prefix),
                        Map.of("advertised.listeners", "PLAINTEXT://broker-" + id + ".test:0"));
            }
            Files.writeString(ofBrokers, "");

            ForkedCommand.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Djdk.net.hosts.file=" + ofClient,
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            cluster.bootstrap())
                    .timeout(LIMIT)
                    .run()
                    .assertSucceeded();

            assertThat(cluster.brokers())
                    .allSatisfy(broker -> assertThat(broker.log()).contains("Using its last address, 127.0.0.1"));
        }
    }

    /** Needs the first connections for replication, for the verification of a transaction and for its markers. Has its own process, to know the names. */
    public static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws ExecutionException, InterruptedException {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", arguments[0]))) {
                admin.createTopics(List.of(
                                new NewTopic("orders", 3, (short) 3).configs(Map.of("min.insync.replicas", "3"))))
                        .all()
                        .get();
            }
            Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0], "transactional.id", "shop");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                for (int round = 0; round < 2; round++) { // the second needs the markers of the first
                    producer.beginTransaction();
                    for (int partition = 0; partition < 3; partition++) {
                        producer.send(new ProducerRecord<>("orders", partition, "key", "value"))
                                .get();
                    }
                    producer.commitTransaction();
                }
            }
        }
    }
}
