package io.millrace.compat.languages;

import static io.millrace.compat.JavaClients.done;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Three brokers with SASL_SSL, certificates that the cluster issues, and ACLs. The administrator's client moves their leaders. */
public final class SecuredCluster implements AutoCloseable {
    static final int SIZE = 3;

    private final StartedCluster brokers;
    private final JavaClients clients;
    private final Admin admin;

    private SecuredCluster(StartedCluster brokers) throws IOException {
        this.brokers = brokers;
        brokers.logIn(data(brokers).resolve("client.properties"));
        clients = brokers.clients();
        ClusterMetadata.awaitThreeVoters(clients);
        admin = clients.admin();
    }

    static SecuredCluster start(String name, Map<String, String> settings) throws IOException {
        return start(name, _ -> settings);
    }

    /** @param settings those of a broker, by its id. All brokers have the same keys */
    public static SecuredCluster start(String name, IntFunction<Map<String, String>> settings) throws IOException {
        var all = new HashMap<>(settings.apply(0));
        all.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL");
        all.put("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN");
        var brokers = StartedCluster.start(name, 1, all);
        try {
            all.put("join.key.file", data(brokers).resolve("meta/cluster.key").toString());
            while (brokers.size() < SIZE) {
                all.putAll(settings.apply(brokers.size()));
                brokers.addBroker(name, all);
            }
            return new SecuredCluster(brokers);
        } catch (IOException | RuntimeException | Error e) {
            brokers.killIfAlive();
            throw e;
        }
    }

    private static Path data(StartedCluster brokers) {
        return brokers.broker(0).home().resolve("data");
    }

    public StartedCluster brokers() {
        return brokers;
    }

    /** Returns clients that log in as the administrator. */
    JavaClients clients() {
        return clients;
    }

    public Admin admin() {
        return admin;
    }

    /** Creates a user who may read and write all topics, and join all groups. */
    public Login createUser(String user, String password) {
        for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            var credential = new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, 4096), password);
            done(admin.alterUserScramCredentials(List.of(credential)).all());
        }
        done(admin.createAcls(List.of(
                        allow(user, AclOperation.READ, ResourceType.TOPIC),
                        allow(user, AclOperation.WRITE, ResourceType.TOPIC),
                        allow(user, AclOperation.READ, ResourceType.GROUP)))
                .all());
        return new Login(user, password, data(brokers).resolve("meta/ca.pem"));
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, ResourcePattern.WILDCARD_RESOURCE, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /**
     * Reassigns all partitions of these topics, and waits until the first replica of each is its leader.
     *
     * @param target computes the new replicas of a partition from its number and its current replicas
     */
    void reassign(Collection<String> topics, BiFunction<Integer, List<Integer>, List<Integer>> target) {
        var targets = new HashMap<TopicPartition, List<Integer>>();
        partitions(topics).forEach((id, state) -> targets.put(id, target.apply(id.partition(), ids(state.replicas()))));
        assign(targets);
        await("the reassignment")
                .untilAsserted(() -> assertThat(partitions(topics))
                        .allSatisfy(
                                (id, state) -> assertThat(ids(state.replicas())).isEqualTo(targets.get(id))));
        electPreferredLeaders();
    }

    private void assign(Map<TopicPartition, List<Integer>> targets) {
        done(admin.alterPartitionReassignments(targets.entrySet().stream()
                        .collect(toMap(
                                Map.Entry::getKey, each -> Optional.of(new NewPartitionReassignment(each.getValue())))))
                .all());
    }

    /** Makes an in-sync follower the leader of each partition of a topic, also while a broker is down. */
    void replaceLeaders(String topic) {
        var targets = new HashMap<TopicPartition, List<Integer>>();
        partitions(List.of(topic)).forEach((id, state) -> {
            var followersFirst = Comparator.comparing(
                    (Node node) -> node.equals(state.leader()) || !state.isr().contains(node));
            targets.put(id, ids(state.replicas().stream().sorted(followersFirst).toList()));
        });
        assign(targets);
        await("other leaders of " + topic).untilAsserted(() -> {
            done(admin.electLeaders(ElectionType.PREFERRED, targets.keySet()).partitions());
            assertThat(partitions(List.of(topic)))
                    .allSatisfy((id, state) -> assertThat(targets.get(id))
                            .startsWith(state.leader().id()));
        });
    }

    /** Waits until all replicas of all topics are in sync, and the first replica of each partition is its leader. */
    void electPreferredLeaders() {
        await("preferred leaders and replicas in sync").untilAsserted(() -> {
            done(admin.electLeaders(ElectionType.PREFERRED, null).partitions());
            var topics = done(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
            assertThat(partitions(topics)).allSatisfy((_, state) -> {
                assertThat(ids(state.isr())).hasSameElementsAs(ids(state.replicas()));
                assertThat(state.leader()).isEqualTo(state.replicas().getFirst());
            });
        });
    }

    private Map<TopicPartition, TopicPartitionInfo> partitions(Collection<String> topics) {
        var partitions = new HashMap<TopicPartition, TopicPartitionInfo>();
        for (var topic : done(admin.describeTopics(topics).allTopicNames()).values()) {
            topic.partitions()
                    .forEach(each -> partitions.put(new TopicPartition(topic.name(), each.partition()), each));
        }
        return partitions;
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private static ConditionFactory await(String condition) {
        return Awaitility.await(condition)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions();
    }

    /** Stops the brokers and checks their logs. */
    @Override
    public void close() {
        try (brokers) {
            admin.close(Duration.ofSeconds(10));
        }
    }
}
