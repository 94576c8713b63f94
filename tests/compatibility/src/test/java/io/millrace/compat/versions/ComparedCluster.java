package io.millrace.compat.versions;

import static io.millrace.compat.JavaClients.done;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.PlainLogins;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of Millrace or of Apache Kafka in which {@link #LEADER} leads all partitions, and so is the coordinator of
 * everything, and {@link #FOLLOWER} follows.
 */
final class ComparedCluster implements AutoCloseable {
    static final int LEADER = 0;
    static final int FOLLOWER = 1;
    static final String SUPER_USER = "admin";
    static final String USER_WITHOUT_ACLS = "nobody";
    static final String THROTTLED_USER = "throttled";

    private static final List<String> USERS = List.of(USER_WITHOUT_ACLS, THROTTLED_USER);
    private static final String REPLICATED = "replicated";
    private static final String NOT_REPLICATED = "not-replicated";

    private final List<StartedBroker> brokers = new ArrayList<>();
    private final Map<String, Uuid> topicIds = new HashMap<>();
    private final Map<String, RawConnection> sharedConnections = new HashMap<>();
    private @Nullable SSLContext tls;
    private byte[] token = {};

    private static Map<String, String> commonSettings() {
        var settings = new HashMap<>(Map.of(
                "group.initial.rebalance.delay.ms", "0",
                "group.streams.initial.rebalance.delay.ms", "0",
                "auto.create.topics.enable", "false",
                "log.retention.ms", "-1",
                "delegation.token.secret.key", "a secret of the test",
                "broker.session.timeout.ms", "600000",
                "replica.lag.time.max.ms", "600000",
                "offsets.commit.timeout.ms", "10000",
                "share.coordinator.write.timeout.ms", "10000"));
        for (var type : List.of("consumer", "share", "streams")) {
            settings.put("group." + type + ".assignment.interval.ms", "0");
            settings.put("group." + type + ".assignor.offload.enable", "false");
        }
        for (var topic : List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
            settings.put(topic + ".num.partitions", "1");
            settings.put(topic + ".replication.factor", "2");
        }
        return settings;
    }

    void startApacheKafka() {
        var settings = commonSettings();
        settings.putAll(PlainLogins.apacheKafkaSettings(USERS));
        brokers.add(StartedBroker.startOracle("oracle-versions-0", settings));
        brokers.add(brokers.getFirst().startOracleBeside("oracle-versions-1", FOLLOWER));
        createContents(new HashMap<>(PlainLogins.adminLogin()));
    }

    /** Starts a third broker too, so that the controller has a majority while the follower is paused. */
    void startMillrace() throws IOException, GeneralSecurityException {
        var settings = commonSettings();
        settings.putAll(Map.ofEntries(
                PlainLogins.users(USERS),
                Map.entry("auto.balance.enable", "false"),
                Map.entry("listener.security.protocol.map", "PLAINTEXT:SASL_SSL"),
                Map.entry("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256")));
        var first = StartedBroker.start("versions-0", settings);
        brokers.add(first);
        settings.put("--join", first.bootstrap());
        settings.put(
                "join.key.file", first.home().resolve("data/meta/cluster.key").toString());
        brokers.add(StartedBroker.start("versions-1", settings));
        brokers.add(StartedBroker.start("versions-2", settings));
        var authority = first.home().resolve("data/meta/ca.pem");
        tls = RawConnection.trusting(authority);
        var config = new HashMap<String, Object>(PlainLogins.adminLogin());
        config.putAll(Map.of(
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                authority.toString()));
        createContents(config);
    }

    private void createContents(Map<String, Object> config) {
        config.put("bootstrap.servers", broker(LEADER).bootstrap());
        try (var admin = Admin.create(config)) {
            await("all brokers")
                    .until(() -> done(admin.describeCluster().nodes()).size() == brokers.size());
            // The first leader is the follower, so that leader epoch 0 is an old one.
            var created = admin.createTopics(List.of(
                    new NewTopic(REPLICATED, Map.of(0, List.of(FOLLOWER, LEADER))),
                    new NewTopic(NOT_REPLICATED, Map.of(0, List.of(LEADER)))));
            topicIds.put(REPLICATED, done(created.topicId(REPLICATED)));
            topicIds.put(NOT_REPLICATED, done(created.topicId(NOT_REPLICATED)));
            createInternalTopics();
            Stream.of(
                            REPLICATED,
                            Topic.GROUP_METADATA_TOPIC_NAME,
                            Topic.TRANSACTION_STATE_TOPIC_NAME,
                            Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                    .forEach(topic -> moveToLeader(admin, topic));
            token = done(admin.createDelegationToken().delegationToken()).hmac();
            throttle(admin);
        }
        // Brokers apply metadata in order, so one that throttles knows everything else too.
        for (int id : List.of(LEADER, FOLLOWER)) {
            awaitOutcome(id, THROTTLED_USER, ApiKeys.METADATA, fields("ready"), Outcome::throttled);
        }
    }

    private void createInternalTopics() {
        for (int keyType = 0; keyType < 3; keyType++) {
            var fields = fields("group:" + topicIds.get(REPLICATED) + ":0").set("key_type", keyType);
            awaitOutcome(LEADER, SUPER_USER, ApiKeys.FIND_COORDINATOR, fields, outcome -> outcome.has(Errors.NONE));
        }
    }

    private static void moveToLeader(Admin admin, String topic) {
        var partition = new TopicPartition(topic, 0);
        var replicas = List.of(LEADER, FOLLOWER);
        done(admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all());
        await("the leader of " + topic).ignoreExceptions().until(() -> {
            done(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions());
            var described = done(admin.describeTopics(List.of(topic)).allTopicNames())
                    .values()
                    .iterator()
                    .next()
                    .partitions()
                    .getFirst();
            return described.leader().id() == LEADER
                    && described.isr().size() == replicas.size()
                    && described.replicas().stream().map(Node::id).toList().equals(replicas);
        });
    }

    private static void throttle(Admin admin) {
        var everything =
                new AccessControlEntry("User:" + THROTTLED_USER, "*", AclOperation.ALL, AclPermissionType.ALLOW);
        done(admin.createAcls(Stream.of(
                                ResourceType.TOPIC,
                                ResourceType.GROUP,
                                ResourceType.TRANSACTIONAL_ID,
                                ResourceType.CLUSTER)
                        .map(type -> new ResourcePattern(
                                type, type == ResourceType.CLUSTER ? "kafka-cluster" : "*", PatternType.LITERAL))
                        .map(resource -> new AclBinding(resource, everything))
                        .toList())
                .all());
        var quotas = Stream.of("request_percentage", "controller_mutation_rate")
                .map(quota -> new ClientQuotaAlteration.Op(quota, 1e-6))
                .toList();
        var user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, THROTTLED_USER));
        done(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(user, quotas)))
                .all());
    }

    /** Repeats a request, each time on a new connection, because a throttled connection has to wait. */
    void awaitOutcome(int brokerId, String user, ApiKeys key, Fields fields, Predicate<Outcome> condition) {
        await(key.name)
                .until(
                        () -> {
                            try (var connection = connect(brokerId, user)) {
                                return Outcome.of(Preparation.sendOnce(connection, key, fields));
                            }
                        },
                        condition);
    }

    Fields fields(String unique) {
        return fields(unique, Situation.GOOD);
    }

    Fields fields(String unique, Situation situation) {
        var topic = situation == Situation.AT_OTHER_BROKER ? NOT_REPLICATED : REPLICATED;
        return ValidFields.of(topic, topicIds.getOrDefault(topic, Uuid.ZERO_UUID), unique)
                .set("replicas", topic.equals(REPLICATED) ? List.of(LEADER, FOLLOWER) : List.of(LEADER))
                .set("hmac", token)
                .set(
                        "dirs.path",
                        broker(situation.brokerId()).home().resolve("data").toString());
    }

    StartedBroker broker(int id) {
        return brokers.get(id);
    }

    RawConnection connect(int brokerId, String user) throws IOException {
        int port = broker(brokerId).port();
        return PlainLogins.logIn(tls == null ? new RawConnection(port) : new RawConnection(port, tls), user);
    }

    /** Returns a connection that stays open until the cluster is closed, which saves handshakes. */
    RawConnection shared(int brokerId, String user) throws IOException {
        var connection = sharedConnections.get(user + brokerId);
        if (connection == null) {
            connection = connect(brokerId, user);
            sharedConnections.put(user + brokerId, connection);
        }
        return connection;
    }

    @Override
    public void close() throws IOException {
        try {
            for (var connection : sharedConnections.values()) {
                connection.close();
            }
            brokers.reversed().forEach(StartedBroker::close);
        } finally {
            brokers.forEach(StartedBroker::killIfAlive);
        }
    }
}
