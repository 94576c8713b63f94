package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A firewall cuts links of one of four brokers, while Java clients with default timeouts run. Each case prints their longest wait.
 * {@code -Dcases=REGEX} selects cases by their names.
 */
@ResourceLock(Network.INTERFACES)
@Execution(ExecutionMode.SAME_THREAD)
class NetworkFaultsIT {
    private static final int BROKERS = 4;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Longer than a session, so that the cluster reacts even if clients have noticed nothing. */
    private static final Duration FAULT_MIN = Duration.ofSeconds(12);

    private static Network network;
    private static StartedCluster cluster;
    private static int topics;

    private enum Role {
        CONTROLLER,
        VOTER,
        OBSERVER
    }

    /** The connections that are blocked. One that leads to a single peer has the controller at its other end, if the broker is not it. */
    private enum Links {
        FROM_ALL,
        TO_ALL,
        FROM_AND_TO_ALL,
        FROM_ONE,
        TO_ONE,
        FROM_CLIENTS
    }

    private record Fault(Role role, Links links, boolean silent) {}

    @BeforeAll
    static void start() {
        Network.prerequisite();
        Prerequisite.command("nft");
        network = Network.of(BROKERS);
        cluster = startCluster();
    }

    private static StartedCluster startCluster() {
        return StartedCluster.start("links", network.hosts(), Map.of("auto.balance.enable", "false"));
    }

    /** A broker that is demoted again and again stays out of sync for up to an hour. */
    private static void replaceClusterAfterADemotion() {
        if (cluster.brokers().stream().anyMatch(broker -> broker.log().contains("Demoting broker"))) {
            cluster.killIfAlive();
            cluster = startCluster();
        }
    }

    @AfterAll
    static void stop() {
        try (Network _ = network) {
            if (cluster != null) {
                cluster.killIfAlive();
            }
        }
    }

    @Test
    void clientsLeaveABrokerThatIsCutOffFromTheOthers() {
        check(new Fault(Role.VOTER, Links.FROM_AND_TO_ALL, true));
    }

    @Test
    void clientsLeaveAControllerThatNobodyCanConnectTo() {
        check(new Fault(Role.CONTROLLER, Links.FROM_ALL, false));
    }

    @TestFactory
    Stream<DynamicTest> clientsGoOnWhateverLinkOfABrokerIsCut() {
        List<Fault> faults = new ArrayList<>();
        for (Role role : Role.values()) {
            for (Links links : Links.values()) {
                faults.add(new Fault(role, links, true));
                faults.add(new Fault(role, links, false));
            }
        }
        faults.removeIf(fault -> !fault.toString().matches(".*(" + System.getProperty("cases", "") + ").*"));
        return DynamicTest.stream(faults.stream(), Fault::toString, NetworkFaultsIT::check);
    }

    /** It cannot tell that from being cut off. */
    @Test
    void lastBrokerServesNewClientsWithoutAQuorum() {
        QuorumInfo quorum = quorum();
        int last = choose(Role.VOTER, quorum);
        String topic = createTopic(Map.of(0, List.of(last)));
        List<Integer> others = others(last);
        long logged = cluster.broker(last).logLength();
        others.forEach(id -> cluster.broker(id).pause());
        try {
            await().atMost(TIMEOUT)
                    .until(() -> cluster.broker(last).logAfter(logged).contains("sends clients to them"));
            JavaClients clients = new JavaClients(cluster.broker(last).bootstrap());
            KafkaProducer<String, String> producer =
                    clients.producer(Map.of("enable.idempotence", false, "max.block.ms", TIMEOUT.toMillis()));
            try {
                assertThat(producer.send(new ProducerRecord<>(topic, "value"))).succeedsWithin(TIMEOUT);
            } finally {
                producer.close(Duration.ZERO);
            }
        } finally {
            others.forEach(id -> cluster.broker(id).resume());
        }
        cluster.awaitAllInSync();
    }

    private static void check(Fault fault) {
        replaceClusterAfterADemotion();
        QuorumInfo quorum = quorum();
        int victim = choose(fault.role(), quorum);
        int peer = fault.role() == Role.CONTROLLER ? choose(Role.VOTER, quorum) : quorum.leaderId();
        String topic = createTopic(IntStream.range(0, BROKERS)
                .boxed()
                .collect(Collectors.toMap(id -> id, id -> List.of(id, (id + 1) % BROKERS, (id + 2) % BROKERS))));
        List<Integer> all = IntStream.range(0, BROKERS).boxed().toList();
        // The cluster cannot see that clients are blocked, so their broker keeps its partitions.
        List<Integer> usable = fault.links() == Links.FROM_CLIENTS ? others(victim) : all;
        JavaClients clients = new JavaClients(cluster.broker(victim).bootstrap());
        KafkaProducer<String, String> producer = clients.producer(Map.of("delivery.timeout.ms", 600_000));
        KafkaConsumer<String, String> consumer = clients.consumer(Map.of("auto.offset.reset", "earliest"));
        List<String> acknowledged = new ArrayList<>();
        try {
            consumer.assign(
                    all.stream().map(id -> new TopicPartition(topic, id)).toList());
            acknowledged.addAll(sendAndRead(producer, consumer, topic, all, "before"));
            try {
                block(fault, victim, peer);
                long startNanos = System.nanoTime();
                long longestNanos = 0;
                while (System.nanoTime() - startNanos < FAULT_MIN.toNanos()) {
                    long roundNanos = System.nanoTime();
                    acknowledged.addAll(sendAndRead(producer, consumer, topic, usable, "after " + acknowledged.size()));
                    longestNanos = Math.max(longestNanos, System.nanoTime() - roundNanos);
                }
                System.out.printf(
                        "%s: clients wait for up to %d s%n",
                        fault, Duration.ofNanos(longestNanos).toSeconds());
            } finally {
                network.unblock();
            }
        } finally {
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
        cluster.awaitAllInSync();
        assertThat(cluster.clients().readAll(topic, BROKERS))
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrderElementsOf(acknowledged);
    }

    private static void block(Fault fault, int victim, int peer) {
        List<Integer> from = switch (fault.links()) {
            case FROM_ALL, FROM_AND_TO_ALL -> others(victim);
            case FROM_ONE -> List.of(peer);
            case FROM_CLIENTS -> List.of(BROKERS);
            case TO_ALL, TO_ONE -> List.of();
        };
        List<Integer> to = switch (fault.links()) {
            case TO_ALL, FROM_AND_TO_ALL -> others(victim);
            case TO_ONE -> List.of(peer);
            case FROM_ALL, FROM_ONE, FROM_CLIENTS -> List.of();
        };
        from.forEach(id -> network.block(id, victim, cluster.broker(victim).port(), fault.silent()));
        to.forEach(id -> network.block(victim, id, cluster.broker(id).port(), fault.silent()));
    }

    /** Returns the values, one for each partition. */
    private static List<String> sendAndRead(
            KafkaProducer<String, String> producer,
            KafkaConsumer<String, String> consumer,
            String topic,
            List<Integer> partitions,
            String text) {
        List<Future<?>> sent = new ArrayList<>();
        Set<String> unread = new HashSet<>();
        for (int partition : partitions) {
            sent.add(producer.send(new ProducerRecord<>(topic, partition, null, text + " " + partition)));
            unread.add(text + " " + partition);
        }
        List<String> values = List.copyOf(unread);
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    consumer.poll(Duration.ofMillis(200)).forEach(record -> unread.remove(record.value()));
                    assertThat(unread).as("records that are not read").isEmpty();
                    assertThat(sent).allMatch(each -> each.state() == Future.State.SUCCESS, "is acknowledged");
                });
        return values;
    }

    private static String createTopic(Map<Integer, List<Integer>> replicas) {
        String name = "links-" + topics++;
        try (var admin = cluster.clients().admin()) {
            done(admin.createTopics(List.of(new NewTopic(name, replicas))).all());
        }
        cluster.awaitInSync(name);
        // A broker that is cut off before it has applied the topic never learns of it.
        ClusterMetadata.awaitApplied(
                IntStream.range(0, BROKERS).mapToObj(cluster::broker).toList());
        return name;
    }

    /** Waits until no broker is fenced. */
    private static QuorumInfo quorum() {
        try (var admin = cluster.clients().admin()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> done(admin.describeCluster().nodes()).size() == BROKERS);
            return await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> done(admin.describeMetadataQuorum().quorumInfo()),
                            quorum ->
                                    quorum.leaderId() >= 0 && quorum.observers().size() == 1);
        }
    }

    private static int choose(Role role, QuorumInfo quorum) {
        return switch (role) {
            case CONTROLLER -> quorum.leaderId();
            case VOTER ->
                quorum.voters().stream()
                        .map(QuorumInfo.ReplicaState::replicaId)
                        .filter(id -> id != quorum.leaderId())
                        .findFirst()
                        .orElseThrow();
            case OBSERVER -> quorum.observers().getFirst().replicaId();
        };
    }

    private static List<Integer> others(int broker) {
        return IntStream.range(0, BROKERS).filter(id -> id != broker).boxed().toList();
    }
}
