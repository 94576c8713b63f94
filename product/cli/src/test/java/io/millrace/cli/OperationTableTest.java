package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.millrace.api.admin.DescribeLoginCall;
import io.millrace.api.admin.DiscardCall;
import io.millrace.api.admin.PinCall;
import io.millrace.api.admin.UserGroupsReport;
import io.millrace.api.registry.RegistryCall;
import io.millrace.api.restore.FindReadEndsCall;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.remote.restore.RestoreCall;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.server.BrokerServer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Sends every operation of a broker's table to its Kafka port, as an administrator and as a user without ACLs. */
@Timeout(300)
class OperationTableTest {
    /** All other operations must write to the audit log. The registry audits each subject: see its PermissionsTest. */
    private static final Pattern UNAUDITED = Pattern.compile(
            "(Report\\.|Verify|Find|Count|Describe|Diagnose|List|Check|Plan).*|RestorePointStep|ReadFinishedJobs|TakeCut|CutStep|SchemaRegistry|AwaitRecords|AwaitLink|SettleRecords|CatchUp");

    private static final Queue<String> LINES = new ConcurrentLinkedQueue<>();
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private static final Level LEVEL = AUDIT.getLevel();
    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            LINES.add(event.getFormattedMessage().replace('"', '\''));
        }
    };

    private static BrokerServer broker;
    private static ClusterAdmin administrator;
    private static ClusterAdmin ann;

    @BeforeAll
    static void start(@TempDir Path data, @TempDir Path bucket) throws Exception {
        broker = InProcessCommands.broker(
                data,
                Map.of(
                        "listen",
                        "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "remote.storage.url",
                        "file://" + bucket));
        administrator = new ClusterAdmin(Map.of("bootstrap.servers", address("PLAINTEXT")));
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        administrator
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ann", credential, "secret")))
                .all()
                .get();
        create("t");
        ann = new ClusterAdmin(Map.of(
                "bootstrap.servers",
                address("SASL_PLAINTEXT"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=ann password=secret;"));
        APPENDER.start();
        AUDIT.setLevel(Level.INFO);
        AUDIT.addAppender(APPENDER);
    }

    @AfterAll
    static void stop() {
        AUDIT.detachAppender(APPENDER);
        AUDIT.setLevel(LEVEL);
        ann.close();
        administrator.close();
        broker.close();
    }

    private static String address(String listener) {
        return "127.0.0.1:"
                + Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    private static Uuid create(String topic) throws Exception {
        return administrator
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                .topicId(topic)
                .get();
    }

    static Stream<String> operations() {
        return broker.operations().table().keySet().stream().sorted();
    }

    static Stream<String> changes() {
        return operations().filter(UNAUDITED.asMatchPredicate().negate());
    }

    /** Requests skip unknown fields, so most operations can share one. */
    private static OperationCall sample(String name, boolean local) throws Exception {
        if (name.equals(RestoreCall.TYPE.name())) {
            var log = new RemoteLog("other/manifest", 0, 5, 0, 1, 0, 1, 0, new RemoteLog.OldestSegment(5, 1, 0));
            var inherit = new InheritRemoteLogs(List.of(new InheritedLog(Uuid.randomUuid(), 0, log)));
            return RestoreCall.TYPE.call(new RestoreCall(false, Optional.of(inherit)), local);
        }
        if (name.equals(UserGroupsReport.ALTER.name())) {
            return UserGroupsReport.ALTER.call(UserGroupsReport.Change.ofUser("bob", List.of("g"), List.of()), local);
        }
        if (name.equals(RegistryCall.TYPE.name())) {
            return RegistryCall.TYPE.call(new RegistryCall("", "GET", "/subjects/s/versions", ""), local);
        }
        Map<String, Object> fields = new HashMap<>(
                Map.of("topic", "t", "group", "g", "name", "back", "argument", "t:0:0", "groups", List.of("g")));
        fields.put("prefix", "t");
        fields.put("topicNames", List.of("t"));
        fields.put("targets", List.of(Map.of("topic", "t", "replicas", List.of(0))));
        fields.put("link", Map.of("phase", "FOLLOWING"));
        switch (name) {
            case "FindReadEnds" -> fields.put("partitions", Map.of("t", List.of(0)));
            case "FindRecords" -> fields.put("query", Map.of("key", "k", "topics", List.of("t"), "limit", 1));
            case "FindInLogs" -> fields.putAll(Map.of("phase", "MATCH", "spans", List.of(Map.of("topic", "t"))));
            default -> {}
        }
        if (name.toLowerCase(Locale.ROOT).contains("delete")) {
            fields.put("topicId", create("gone").toString());
            administrator.deleteTopics(List.of("gone")).all().get();
        }
        return new OperationCall(name, local, RecordJson.encode(fields));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void refusesAUserWithoutPermission(String name) throws Exception {
        for (boolean local : List.of(false, true)) {
            OperationReply reply = ann.exchange(sample(name, local)).orElseThrow();
            if (name.equals(RegistryCall.TYPE.name())) {
                assertThat(RegistryCall.TYPE
                                .response()
                                .decode(reply.bodyOrThrow())
                                .status())
                        .isEqualTo(403);
            } else if (name.equals(DescribeLoginCall.TYPE.name())) {
                assertThat(DescribeLoginCall.TYPE.response().decode(reply.bodyOrThrow()))
                        .isEqualTo(new DescribeLoginCall.Login("User:ann", "", List.of(), false, "127.0.0.1"));
            } else {
                assertThatThrownBy(reply::bodyOrThrow, name).as(name).isInstanceOf(AuthorizationException.class);
            }
        }
        assertThat(LINES).noneMatch(line -> line.contains("'event':'change','principal':'User:ann'"));
    }

    /** Failures share a limit with the refusals of other tests, so the call may have to be repeated. */
    @ParameterizedTest
    @MethodSource("changes")
    void auditsEachChangeWithItsResult(String name) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> {
                    Errors error = administrator
                            .exchange(sample(name, false))
                            .orElseThrow()
                            .error();
                    String result = error == Errors.NONE ? "'result':'ok'" : "'reason':'" + error.name();
                    assertThat(LINES)
                            .as(name + ": " + error)
                            .anyMatch(line -> line.contains("'operation':'" + name + '\'') && line.contains(result));
                });
    }

    @Test
    void auditsTheChangesOfKafkasRequestsButNoDryRun() throws Exception {
        var partition = new TopicPartition("t", 0);
        var quota = new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of("user", "bob")),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0)));
        administrator.alterClientQuotas(List.of(quota)).all().get();
        administrator
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(0)))
                .all()
                .get();
        administrator
                .alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(0)))))
                .all()
                .get();
        administrator
                .alterConsumerGroupOffsets("old", Map.of(partition, new OffsetAndMetadata(0)))
                .all()
                .get();
        administrator.deleteConsumerGroups(List.of("old")).all().get();
        administrator
                .createTopics(List.of(new NewTopic("dry", 1, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                .all()
                .get();

        assertThat(String.join("\n", LINES))
                .contains(
                        "'AlterClientQuotas','resource':'quota user=bob','result':'ok'",
                        "'DeleteRecords','resource':'topic t','result':'ok'",
                        "'AlterPartitionReassignments','resource':'topic t','result':'ok'",
                        "'DeleteGroups','resource':'group old','result':'ok'")
                .doesNotContain("topic dry");
    }

    @Test
    void auditsATopicThatAWriteCreates() throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address("PLAINTEXT")),
                new StringSerializer(),
                new StringSerializer())) {
            producer.send(new ProducerRecord<>("written", "x")).get();
        }

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(LINES)
                        .anyMatch(line -> line.contains("'CreateTopics','resource':'topic written','result':'ok'")));
    }

    @Test
    void auditsResetWithAnyClientId() throws Exception {
        try (var client = new ClusterAdmin(Map.of("bootstrap.servers", address("PLAINTEXT"), "client.id", "billing"))) {
            client.alterConsumerGroupOffsets("quiet", Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        assertThat(LINES).anyMatch(line -> line.contains("'OffsetCommit','resource':'group quiet','result':'ok'"));
    }

    @Test
    void auditsAPinAndItsReleaseDifferently() {
        administrator.call(PinCall.TYPE, new PinCall.Request("t", true));
        administrator.call(PinCall.TYPE, new PinCall.Request("t", false));

        assertThat(String.join("\n", LINES))
                .contains("'PinTopic','resource':'topic t'", "'PinTopic','resource':'release of topic t'");
    }

    @Test
    void givesTheEndsBetweenCommitsToAUserWhoMayOnlyRead() throws Exception {
        create("readable");
        administrator
                .createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "readable", PatternType.LITERAL),
                        new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get();
        var request = new FindReadEndsCall.Request(Map.of("readable", List.of(0)));

        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreException(OperationNotAttemptedException.class)
                .untilAsserted(() -> assertThat(
                                ann.call(FindReadEndsCall.TYPE, request).ends())
                        .isEqualTo(Map.of("readable", List.of(0L))));
    }

    @Test
    void answersUnknownAndMalformedCalls() {
        assertThat(administrator.exchange(new OperationCall("Newer", false, ByteBuffer.allocate(0))))
                .isEmpty();
        assertThat(administrator.exchange(new OperationCall("PinTopic", false, ByteBuffer.allocate(3))))
                .map(OperationReply::error)
                .contains(Errors.INVALID_REQUEST);
    }

    @Test
    void passesACallToItsBrokerOnceAndInTheNameOfTheUser() {
        OperationDispatcher target = broker.operations();
        List<String> forwarded = new ArrayList<>();
        OperationDispatcher.Peers peers = (id, user) -> (_, _, request, _) -> {
            forwarded.add(Objects.requireNonNull(user).principal() + " to " + id);
            return CompletableFuture.completedFuture(OperationCall.in(request)
                    .flatMap(target.asBroker()::exchange)
                    .orElseThrow()
                    .response());
        };
        var other = new OperationDispatcher(1, target.metadata(), () -> 0, peers, target.history(), target.table());
        var bob = new OperationContext(
                other,
                new ClientAccess(Authorizer.notEnforced(), new KafkaPrincipal("User", "bob"), "127.0.0.1"),
                false,
                _ -> true);
        var request = new DiscardCall.Request(0, Uuid.randomUuid().toString());

        assertThatThrownBy(() -> bob.call(DiscardCall.TYPE, request)).hasMessageContaining("No unknown log");
        assertThat(bob.exchange(DiscardCall.TYPE.call(request, true)))
                .map(OperationReply::error)
                .contains(Errors.BROKER_NOT_AVAILABLE);
        assertThat(forwarded).containsExactly("User:bob to 0");
    }
}
