package io.millrace.server;

import static io.millrace.server.TestLogins.OPEN;
import static io.millrace.server.TestLogins.PASSWORD;
import static io.millrace.server.TestLogins.WITH_LOGIN;
import static io.millrace.server.TestLogins.createUser;
import static io.millrace.server.TestLogins.login;
import static io.millrace.server.TestLogins.withoutLogin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.network.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tries changes that would leave a broker in this process without an administrator, and the way back in. */
@Timeout(300)
class LockoutTest {
    private static final String SUPER_USERS = "super.users";
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @TempDir
    private Path data;

    private @Nullable BrokerServer started;

    private BrokerServer broker() {
        return Objects.requireNonNull(started, "the broker has not started");
    }

    private void start(String listeners, String... settings) throws IOException {
        Map<String, String> file = new HashMap<>(
                Map.of("data.dir", data.toString(), "listen", listeners, "console.listen", "off", "node.id", "0"));
        for (int i = 0; i < settings.length; i += 2) {
            file.put(settings[i], settings[i + 1]);
        }
        started = BrokerServer.start(BrokerConfig.of(file, Map.of("MILLRACE_ADMIN_PASSWORD", PASSWORD), Map.of()));
    }

    @AfterEach
    void close() {
        broker().close();
    }

    private Admin anonymous() {
        return Admin.create(withoutLogin(broker()));
    }

    private Admin user(String name) {
        return Admin.create(login(broker(), name));
    }

    private static UserScramCredentialDeletion deletion(String user) {
        return new UserScramCredentialDeletion(user, ScramMechanism.SCRAM_SHA_256);
    }

    private static List<AlterConfigOp> op(OpType type, String key, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(key, value), type));
    }

    private static KafkaFuture<Void> set(Admin admin, String key, String value) {
        return admin.incrementalAlterConfigs(Map.of(ALL_BROKERS, op(OpType.SET, key, value)))
                .all();
    }

    private static KafkaFuture<Void> resetSuperUsers(Admin admin, boolean validateOnly) {
        return admin.incrementalAlterConfigs(
                        Map.of(ALL_BROKERS, op(OpType.DELETE, SUPER_USERS, "")),
                        new AlterConfigsOptions().validateOnly(validateOnly))
                .all();
    }

    /** Sends AlterConfigs without a login. */
    private Errors replaceAll(Map<String, String> values) throws IOException {
        var resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName("");
        values.forEach((key, value) ->
                resource.configs().add(new AlterableConfig().setName(key).setValue(value)));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        try (TestClient client =
                new TestClient(Objects.requireNonNull(broker().addresses().get("PLAINTEXT")))) {
            client.send(ApiKeys.ALTER_CONFIGS, 2, 1, request);
            var response = new AlterConfigsResponseData();
            client.receive(ApiKeys.ALTER_CONFIGS, 2, response);
            return Errors.forCode(response.responses().getFirst().errorCode());
        }
    }

    private static void assertRefused(Future<?> change, String reason) {
        assertThatThrownBy(change::get)
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(reason);
    }

    private static void assertAdministrator(Admin admin) throws Exception {
        admin.describeAcls(AclBindingFilter.ANY).values().get();
    }

    private static Stream<Boolean> successes(Collection<KafkaFuture<Void>> changes) {
        return changes.stream()
                .map(change -> change.toCompletionStage()
                        .handle((_, failure) -> failure == null)
                        .toCompletableFuture()
                        .join());
    }

    @Test
    void refusesToRemoveLastSuperUser() throws Exception {
        start(OPEN + "," + WITH_LOGIN, "sasl.enabled.mechanisms", "SCRAM-SHA-256");
        try (Admin admin = anonymous()) {
            createUser(admin, "disabled", ScramMechanism.SCRAM_SHA_512);
            assertRefused(resetSuperUsers(admin, false), "Keep super.users=User:ANONYMOUS");
            assertRefused(resetSuperUsers(admin, true), "without a super user");
            assertRefused(set(admin, SUPER_USERS, " ; "), "without a super user");
            for (String others : List.of("User:typo", "User:disabled", "Group:ANONYMOUS")) {
                assertRefused(set(admin, SUPER_USERS, others), "none of the super users " + others + " can log in");
            }
            assertRefused(set(admin, "max.connections", "0"), "would lock everybody out");
            assertThat(replaceAll(Map.of("log.cleaner.threads", "2"))).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(replaceAll(Map.of(SUPER_USERS, "User:ANONYMOUS;User:later")))
                    .isEqualTo(Errors.NONE);
            assertAdministrator(admin);
        }
    }

    @Test
    void refusesFirstSuperUserThatCannotLogIn() throws Exception {
        start(OPEN);
        try (Admin admin = anonymous()) {
            createUser(admin, "ann", ScramMechanism.SCRAM_SHA_256);
            assertRefused(set(admin, SUPER_USERS, "User:ann"), "can log in");
            resetSuperUsers(admin, false).get();
            assertAdministrator(admin);
        }
    }

    @Test
    void acceptsUnknownSuperUserIfIdentityProviderNamesTheUsers() throws Exception {
        start(
                OPEN + "," + WITH_LOGIN,
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                data.resolve("keys.json").toUri().toString(),
                "sasl.oauthbearer.expected.audience",
                "a",
                "sasl.oauthbearer.expected.issuer",
                "i");
        try (Admin admin = anonymous()) {
            set(admin, SUPER_USERS, "User:ops").get();
        }
    }

    @Test
    void refusesOneOfTwoChangesThatLockOutTogether() throws Exception {
        start(WITH_LOGIN);
        try (Admin admin = user("admin")) {
            ConfigResource own = new ConfigResource(ConfigResource.Type.BROKER, "0");
            admin.incrementalAlterConfigs(Map.of(own, op(OpType.SET, SUPER_USERS, "User:admin")))
                    .all()
                    .get();
            List<AlterConfigOp> reset = op(OpType.DELETE, SUPER_USERS, "");
            assertThat(successes(admin.incrementalAlterConfigs(Map.of(own, reset, ALL_BROKERS, reset))
                            .values()
                            .values()))
                    .containsExactlyInAnyOrder(true, false);
            assertAdministrator(admin);
        }
    }

    @Test
    void refusesToDeletePasswordOfLastSuperUser() throws Exception {
        start(WITH_LOGIN);
        try (Admin admin = user("admin")) {
            createUser(admin, "ann", ScramMechanism.SCRAM_SHA_256);
            createUser(admin, "bob", ScramMechanism.SCRAM_SHA_256);
            assertRefused(
                    admin.alterUserScramCredentials(List.of(deletion("admin"))).all(), "is the last super user");
            admin.createAcls(List.of(onCluster("User:admin", AclOperation.ALTER)))
                    .all()
                    .get();
            set(admin, SUPER_USERS, "User:ann;User:bob").get();
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> assertAdministrator(admin));

            assertThat(successes(admin.alterUserScramCredentials(List.of(deletion("ann"), deletion("bob")))
                            .values()
                            .values()))
                    .containsExactlyInAnyOrder(true, false);
        }
    }

    private static AclBinding onCluster(String principal, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry(principal, "*", operation, AclPermissionType.ALLOW));
    }

    @Test
    void letsOnlySuperUsersRemoveSuperUsersByLeavingThemOut() throws Exception {
        start(OPEN + "," + WITH_LOGIN, SUPER_USERS, "User:ANONYMOUS");
        try (Admin admin = anonymous()) {
            set(admin, SUPER_USERS, "User:ann").get();
            admin.createAcls(List.of(onCluster("User:ANONYMOUS", AclOperation.ALTER_CONFIGS)))
                    .all()
                    .get();
        }
        broker().close();
        start(OPEN, SUPER_USERS, "User:ops");
        try (Admin admin = anonymous()) {
            set(admin, "log.cleaner.threads", "2").get();
            assertThat(replaceAll(Map.of("log.cleaner.threads", "3"))).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
    }

    /** The steps of docs/security.md. */
    @Test
    void superUserOfConfigurationFileLeadsBackIn() throws Exception {
        start(WITH_LOGIN, SUPER_USERS, "User:admin");
        try (Admin admin = user("admin")) {
            resetSuperUsers(admin, false).get();
        }
        broker().close();
        start(WITH_LOGIN);
        try (Admin admin = user("admin")) {
            assertThatThrownBy(() -> assertAdministrator(admin))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
        broker().close();

        start(WITH_LOGIN + "," + OPEN, SUPER_USERS, "User:ANONYMOUS");
        try (Admin rescue = anonymous()) {
            createUser(rescue, "ops", ScramMechanism.SCRAM_SHA_256);
            set(rescue, SUPER_USERS, "User:ops").get();
        }
        broker().close();

        start(WITH_LOGIN);
        try (Admin ops = user("ops")) {
            assertAdministrator(ops);
        }
    }
}
