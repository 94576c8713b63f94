package io.millrace.server;

import static io.millrace.server.TestLogins.OPEN;
import static io.millrace.server.TestLogins.WITH_LOGIN;
import static io.millrace.server.TestLogins.createUser;
import static io.millrace.server.TestLogins.login;
import static io.millrace.server.TestLogins.withoutLogin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.api.admin.FreeTopicCall;
import io.millrace.api.admin.MaintenanceCall;
import io.millrace.api.admin.UndeleteCall;
import io.millrace.api.report.ReportCall;
import io.millrace.broker.cluster.join.PeerConnections;
import io.millrace.client.ClusterAdmin;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.RecordJson;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Connects administrators, users and clients without a login to a broker in this process. */
@Timeout(300)
class AccessControlTest {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @TempDir
    private Path data;

    private BrokerServer broker;

    @BeforeEach
    void start() throws Exception {
        broker = start("data", Map.of("listen", OPEN + "," + WITH_LOGIN));
        try (Admin administrator = anonymous()) {
            createUser(administrator, "ann", ScramMechanism.SCRAM_SHA_256);
        }
    }

    private BrokerServer start(String directory, Map<String, String> settings) throws IOException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("data.dir", data.resolve(directory).toString());
        return BrokerServer.start(BrokerConfig.of(Map.of(), Map.of(), all));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private int port(String listener) {
        return Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    private Admin anonymous() {
        return new ClusterAdmin(withoutLogin(broker));
    }

    private Admin ann() {
        return new ClusterAdmin(login(broker, "ann"));
    }

    private static void create(Admin admin, String topic) throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static AclBinding acl(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", operation, AclPermissionType.ALLOW));
    }

    private static void awaitTopics(Admin admin, String... names) {
        await().pollInterval(Duration.ofMillis(20))
                .untilAsserted(
                        () -> assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder(names));
    }

    @Test
    void appliesChangedAclsToOpenConnections() throws Exception {
        try (Admin administrator = anonymous();
                Admin ann = ann()) {
            create(administrator, "orders");
            create(administrator, "secret");
            assertThat(ann.listTopics().names().get()).isEmpty();
            administrator
                    .createAcls(List.of(acl(AclOperation.DESCRIBE, ResourceType.TOPIC, "orders")))
                    .all()
                    .get();
            awaitTopics(ann, "orders");
            assertThat(administrator.listTopics().names().get()).containsExactlyInAnyOrder("orders", "secret");
            administrator.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            awaitTopics(ann);
        }
    }

    @Test
    void activityReportsShowOnlyWhatAclsAllow() throws Exception {
        try (Admin administrator = anonymous();
                Admin ann = ann()) {
            create(administrator, "orders");
            create(administrator, "secret");
            administrator
                    .createAcls(List.of(acl(AclOperation.DESCRIBE, ResourceType.TOPIC, "orders")))
                    .all()
                    .get();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> !ann.listTopics().names().get().isEmpty());

            for (String scope : List.of("cluster:", "broker:")) {
                assertThat(report(ann, scope + "topics:")).contains("orders").doesNotContain("secret");
                for (String query : List.of(
                        "topics:secret", "writers:orders", "lag:g", "clients:", "disks:", "changes:0", "brokers:")) {
                    assertThatThrownBy(() -> report(ann, scope + query)).isInstanceOf(AuthorizationException.class);
                }
            }
            assertThat(report(administrator, "cluster:changes:0"))
                    .contains("secret", "added: User:ann allow describe topic orders");
            assertThat(report(administrator, "cluster:clients:")).contains("User:ann");
        }
    }

    @Test
    void restoresUnderAnotherNameOnlyForThoseWhoCouldCopyTheTopic() throws Exception {
        try (Admin administrator = anonymous();
                Admin ann = ann()) {
            Uuid id = administrator
                    .createTopics(List.of(new NewTopic("secret", 1, (short) 1)))
                    .topicId("secret")
                    .get();
            administrator.deleteTopics(List.of("secret")).all().get();
            administrator
                    .createAcls(List.of(acl(AclOperation.ALL, ResourceType.TOPIC, "mine")))
                    .all()
                    .get();
            assertThat(report(ann, "cluster:deleted:")).doesNotContain("secret");
            assertThatThrownBy(() -> ClusterAdmin.operations(ann)
                            .call(FreeTopicCall.TYPE, new FreeTopicCall.Request(id.toString())))
                    .isInstanceOf(AuthorizationException.class)
                    .hasMessageNotContaining("secret");

            for (AclOperation missing :
                    List.of(AclOperation.DELETE, AclOperation.READ, AclOperation.DESCRIBE_CONFIGS)) {
                await().untilAsserted(() -> assertThatThrownBy(() -> undelete(ann, id, "mine"))
                        .hasMessageContaining("needs the operation " + missing));
                administrator
                        .createAcls(List.of(acl(missing, ResourceType.TOPIC, "secret")))
                        .all()
                        .get();
            }
            await().untilAsserted(() -> assertThatThrownBy(() -> undelete(ann, id, "secret"))
                    .hasMessageContaining("needs the operation CREATE"));
            assertThat(report(ann, "cluster:deleted:")).contains("secret");

            await().ignoreExceptions().untilAsserted(() -> undelete(ann, id, "mine"));
            awaitTopics(ann, "mine");
            assertThat(report(administrator, "cluster:changes:0")).contains("undeleted, from secret");
        }
    }

    private static void undelete(Admin admin, Uuid topicId, String name) {
        ClusterAdmin.operations(admin)
                .call(UndeleteCall.TYPE, new UndeleteCall.Request(topicId.toString(), name, Optional.empty()));
    }

    /** @param query {@code SCOPE:SUBJECT:ARGUMENT}, with the scope {@code cluster} or {@code broker} */
    private static String report(Admin admin, String query) {
        String[] parts = query.split(":", 3);
        var call = new OperationCall(
                "Report." + parts[1], parts[0].equals("broker"), RecordJson.encode(new ReportCall.Request(parts[2])));
        return Utils.utf8(
                ClusterAdmin.operations(admin).exchange(call).orElseThrow().bodyOrThrow());
    }

    @Test
    void keepsFullAccessInClusterThatIsInUseUntilItsFirstAcl() throws Exception {
        broker.close();
        broker = start("in-use", Map.of("listen", OPEN));
        try (Admin admin = anonymous()) {
            createUser(admin, "ann", ScramMechanism.SCRAM_SHA_256);
            create(admin, "orders");
        }
        broker.close();
        broker = start("in-use", Map.of("listen", OPEN + "," + WITH_LOGIN));
        try (Admin admin = anonymous();
                Admin ann = ann()) {
            create(ann, "payments");
            AclBinding others = new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                    new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.ALLOW));
            ann.createAcls(List.of(others)).all().get();
            awaitTopics(admin, "orders");
            create(ann, "created-by-the-super-user");
            assertThatThrownBy(() -> create(admin, "other")).hasCauseInstanceOf(Exception.class);
        }
    }

    @Test
    void maintenanceNeedsAlterOnTheCluster() throws Exception {
        var start = new MaintenanceCall.Request(0, true);
        try (Admin administrator = anonymous();
                Admin ann = ann()) {
            administrator
                    .createAcls(List.of(acl(AclOperation.ALL, ResourceType.TOPIC, "*")))
                    .all()
                    .get();
            assertThatThrownBy(() -> ClusterAdmin.operations(ann).call(MaintenanceCall.TYPE, start))
                    .isInstanceOf(ClusterAuthorizationException.class);
            administrator
                    .createAcls(List.of(acl(AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster")))
                    .all()
                    .get();
            await().ignoreExceptions()
                    .untilAsserted(() -> ClusterAdmin.operations(ann).call(MaintenanceCall.TYPE, start));
        }
    }

    @Test
    void letsOnlySuperUsersChangeSuperUsers() throws Exception {
        try (Admin administrator = anonymous();
                Admin ann = ann()) {
            administrator
                    .createAcls(List.of(acl(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, "kafka-cluster")))
                    .all()
                    .get();
            await().ignoreExceptions().untilAsserted(() -> set(ann, "log.cleaner.threads", "2"));
            assertThatThrownBy(() -> set(ann, "super.users", "User:ann"))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            set(administrator, "super.users", "User:ann");
            awaitTopics(administrator);
            create(ann, "orders");
        }
    }

    private static void set(Admin admin, String key, String value) throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(
                        ALL_BROKERS, List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void refusesBrokersWithoutAuthenticationInClusterWithAcls() throws Exception {
        broker.close();
        broker = start("restricted", Map.of("listen", OPEN, "super.users", "User:admin"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port("PLAINTEXT"))) {
            socket.setSoTimeout(60_000);
            new DataOutputStream(socket.getOutputStream()).writeLong((long) PeerConnections.MAGIC << Integer.SIZE);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }
}
