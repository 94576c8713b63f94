package io.millrace.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;

/** A cluster of broker processes: the first one starts alone and the others join it. Used by one thread at a time. */
public final class StartedCluster implements AutoCloseable {
    /**
     * A {@code ResourceLock} for tests that keep a cluster busy for minutes. Two of them at once would starve each other's brokers.
     */
    public static final String UNDER_LOAD = "cluster under load";

    private final List<StartedBroker> brokers = new ArrayList<>();

    private Map<String, String> security = Map.of();

    private StartedCluster() {}

    public static StartedCluster start(String name, int size, Map<String, String> settings) {
        return start(name, Collections.nCopies(size, Host.LOCAL), settings);
    }

    /** Starts one broker on each host and returns when all of them accept requests, and three of them are voters. */
    public static StartedCluster start(String name, List<Host> hosts, Map<String, String> settings) {
        var cluster = new StartedCluster();
        try {
            hosts.forEach(host -> cluster.addBroker(name, host, settings));
            if (hosts.size() >= 3 && !settings.containsKey("listener.security.protocol.map")) {
                ClusterMetadata.awaitThreeVoters(cluster.clients());
                cluster.awaitMetadata();
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.killIfAlive();
            throw e;
        }
    }

    /** Starts one more broker on this machine, with settings of its own. */
    public void addBroker(String name, Map<String, String> settings) {
        addBroker(name, Host.LOCAL, settings);
    }

    /** Starts one more broker on a host. */
    public void addBroker(String name, Host host, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        if (!brokers.isEmpty()) {
            all.put(BrokerProgram.JOIN, brokers.getFirst().bootstrap());
        }
        brokers.add(StartedBroker.start(host, name + "-" + brokers.size(), all));
    }

    public int size() {
        return brokers.size();
    }

    public StartedBroker broker(int id) {
        return brokers.get(id);
    }

    public List<StartedBroker> brokers() {
        return List.copyOf(brokers);
    }

    /** Returns the addresses of all brokers, so that clients can connect while some of them are down. */
    public String bootstrap() {
        return brokers.stream().map(StartedBroker::bootstrap).collect(Collectors.joining(","));
    }

    public JavaClients clients() {
        return new JavaClients(bootstrap(), security);
    }

    /** Gives all later {@link #clients} the TLS and SASL settings of a broker's {@code client.properties}. */
    public void logIn(Path clientConfig) throws IOException {
        var file = new Properties();
        try (var text = Files.newBufferedReader(clientConfig)) {
            file.load(text);
        }
        security = file.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, file::getProperty));
    }

    /** Creates a topic with a replica on each broker and returns its unique name when all replicas are in sync. */
    public String createTopic(String prefix, int partitions, Map<String, String> config) {
        var name = BrokerUnderTest.unique(prefix);
        try (var admin = clients().admin()) {
            var topic = new NewTopic(name, Optional.of(partitions), Optional.of((short) size())).configs(config);
            JavaClients.done(admin.createTopics(List.of(topic)).all());
        }
        awaitInSync(name);
        return name;
    }

    /** Waits until every partition of the topic has a leader and all replicas are in sync. */
    public void awaitInSync(String topic) {
        try (var admin = clients().admin()) {
            Awaitility.await("all replicas of " + topic + " in sync")
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(50))
                    .ignoreExceptions()
                    .until(() -> inSync(admin, List.of(topic)));
        }
        if (security.isEmpty()) {
            awaitMetadata();
        }
    }

    /** Waits until all running brokers have applied the committed metadata. */
    public void awaitMetadata() {
        ClusterMetadata.awaitApplied(brokers);
    }

    /** As {@link #awaitInSync}, for all topics including internal ones. The timeout allows for a busy machine. */
    public void awaitAllInSync() {
        try (var admin = clients().admin()) {
            var withInternalTopics = new ListTopicsOptions().listInternal(true);
            Awaitility.await("all replicas in sync")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptions()
                    .until(() -> inSync(
                            admin,
                            JavaClients.done(
                                    admin.listTopics(withInternalTopics).names())));
        }
    }

    public static boolean inSync(Admin admin, Collection<String> topics) {
        return JavaClients.done(admin.describeTopics(topics).allTopicNames()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.leader() != null
                        && each.isr().size() == each.replicas().size());
    }

    /** Returns the latest lines of each broker's log, for the message of a failed test. */
    public String recentLogs() {
        return brokers.stream()
                .map(broker -> broker.home() + (broker.isAlive() ? "" : " (stopped)") + ":\n" + broker.recentLog())
                .collect(Collectors.joining("\n"));
    }

    /** Kills all processes that run, without checks. Use it when the test has failed already. */
    public void killIfAlive() {
        brokers.forEach(StartedBroker::killIfAlive);
    }

    @Override
    public void close() {
        try {
            brokers.reversed().forEach(StartedBroker::close);
        } finally {
            killIfAlive();
        }
    }
}
