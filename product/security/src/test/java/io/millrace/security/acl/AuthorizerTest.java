package io.millrace.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.InternalTopics;
import io.millrace.security.acl.AclDecision.Reason;
import io.millrace.security.acl.Authorizer.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizerTest {
    private static final KafkaPrincipal ANN = new KafkaPrincipal("User", "ann");
    private static final KafkaPrincipal BOB = new KafkaPrincipal("User", "bob");
    private static final String HOST = "10.0.0.1";

    private final Authorizer authorizer = new Authorizer();

    private static AclBinding acl(
            AclPermissionType permission, String user, AclOperation operation, PatternType pattern, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry("User:" + user, "*", operation, permission));
    }

    private static AclBinding allow(String user, AclOperation operation, PatternType pattern, String topic) {
        return acl(AclPermissionType.ALLOW, user, operation, pattern, topic);
    }

    private static AclBinding deny(String user, AclOperation operation, PatternType pattern, String topic) {
        return acl(AclPermissionType.DENY, user, operation, pattern, topic);
    }

    private AclDecision decide(KafkaPrincipal principal, AclOperation operation, String topic) {
        return authorizer.decide(principal, HOST, operation, ResourceType.TOPIC, topic);
    }

    @Test
    void deniesUntilItHasTheAcls() {
        assertThat(decide(ANN, AclOperation.READ, "t").allowed()).isFalse();
        authorizer.configure(new Settings(Set.of(), true, false));
        assertThat(decide(ANN, AclOperation.READ, "t").allowed()).isFalse();
        authorizer.update(List.of(), true);
        assertThat(decide(ANN, AclOperation.READ, "t").allowed()).isTrue();
    }

    @Test
    void allowsEverythingUntilTheClusterHasAnAclOrASuperUser() {
        authorizer.update(List.of(), false);
        assertThat(decide(ANN, AclOperation.DELETE, "t").reason()).isEqualTo(Reason.NOT_ENFORCED);
        authorizer.configure(new Settings(Set.of(BOB), false, false));
        assertThat(decide(ANN, AclOperation.DELETE, "t").allowed()).isFalse();
        assertThat(decide(BOB, AclOperation.DELETE, "t").reason()).isEqualTo(Reason.SUPER_USER);
        authorizer.configure(new Settings(Set.of(), false, false));
        authorizer.update(List.of(), true);
        assertThat(decide(ANN, AclOperation.DELETE, "t").reason()).isEqualTo(Reason.NOT_GRANTED);
    }

    @Test
    void matchesLiteralPrefixedAndWildcardPatterns() {
        authorizer.update(
                List.of(
                        allow("ann", AclOperation.READ, PatternType.LITERAL, "orders"),
                        allow("ann", AclOperation.WRITE, PatternType.PREFIXED, "pay"),
                        allow("bob", AclOperation.READ, PatternType.LITERAL, "*")),
                true);
        assertThat(decide(ANN, AclOperation.READ, "orders").allowed()).isTrue();
        assertThat(decide(ANN, AclOperation.READ, "orders2").allowed()).isFalse();
        assertThat(decide(ANN, AclOperation.WRITE, "payments").allowed()).isTrue();
        assertThat(decide(ANN, AclOperation.WRITE, "pa").allowed()).isFalse();
        assertThat(decide(BOB, AclOperation.READ, "anything").allowed()).isTrue();
        assertThat(authorizer
                        .decide(BOB, HOST, AclOperation.READ, ResourceType.GROUP, "anything")
                        .allowed())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "READ, DESCRIBE, true",
        "WRITE, DESCRIBE, true",
        "DELETE, DESCRIBE, true",
        "ALTER, DESCRIBE, true",
        "CREATE, DESCRIBE, false",
        "ALTER_CONFIGS, DESCRIBE_CONFIGS, true",
        "ALTER, DESCRIBE_CONFIGS, false",
        "DESCRIBE, READ, false",
        "ALL, DELETE, true"
    })
    void someOperationsImplyOthers(AclOperation granted, AclOperation asked, boolean allowed) {
        authorizer.update(List.of(allow("ann", granted, PatternType.LITERAL, "t")), true);
        assertThat(decide(ANN, asked, "t").allowed()).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, 10.0.0.1, true",
        "10.0.0.1, 10.0.0.11, false",
        "10.0.0.0/8, 10.200.0.1, true",
        "10.0.0.0/8, 11.0.0.1, false",
        "192.168.1.128/25, 192.168.1.127, false",
        "192.168.1.128/25, 192.168.1.255, true",
        "0.0.0.0/0, 200.1.1.1, true",
        "0.0.0.0/0, 0:0:0:0:0:0:0:1, false",
        "10.0.0.0/33, 10.0.0.0, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "::1, 0.0.0.1, false",
        "2001:DB8::/32, 2001:db8:0:0:0:0:0:7, true",
        "fe80::/10, fe80:0:0:0:0:0:0:1%9, true",
        "fe80:0:0:0:0:0:0:1%2, fe80:0:0:0:0:0:0:1%9, false",
        "10.0.0.0/8, '', false",
        "localhost, 127.0.0.1, false"
    })
    void matchesHostsByAddressAndRange(String host, String client, boolean matches) {
        var topic = new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL);
        authorizer.update(
                List.of(
                        new AclBinding(
                                topic,
                                new AccessControlEntry("User:ann", host, AclOperation.READ, AclPermissionType.ALLOW)),
                        allow("bob", AclOperation.READ, PatternType.LITERAL, "t"),
                        new AclBinding(
                                topic,
                                new AccessControlEntry("User:bob", host, AclOperation.READ, AclPermissionType.DENY))),
                true);

        assertThat(authorizer
                        .decide(ANN, client, AclOperation.READ, ResourceType.TOPIC, "t")
                        .allowed())
                .isEqualTo(matches);
        assertThat(authorizer
                        .decide(BOB, client, AclOperation.READ, ResourceType.TOPIC, "t")
                        .allowed())
                .isEqualTo(!matches);
    }

    @Test
    void denyWinsOverAllowButImpliesNothing() {
        AclBinding deny = deny("*", AclOperation.READ, PatternType.PREFIXED, "secret");
        authorizer.update(List.of(allow("ann", AclOperation.READ, PatternType.LITERAL, "*"), deny), true);
        assertThat(decide(ANN, AclOperation.READ, "secret-plans")).isEqualTo(AclDecision.by(deny));
        assertThat(decide(ANN, AclOperation.DESCRIBE, "secret-plans").allowed()).isTrue();
        assertThat(decide(ANN, AclOperation.READ, "public").allowed()).isTrue();
    }

    @Test
    void aRuleForAnotherHostDoesNotMatch() {
        AclBinding elsewhere = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "10.0.0.2", AclOperation.READ, AclPermissionType.ALLOW));
        authorizer.update(List.of(elsewhere), true);
        assertThat(decide(ANN, AclOperation.READ, "t").allowed()).isFalse();
        assertThat(authorizer
                        .decide(ANN, "10.0.0.2", AclOperation.READ, ResourceType.TOPIC, "t")
                        .allowed())
                .isTrue();
    }

    @Test
    void allowsResourcesWithoutAclsIfConfigured() {
        authorizer.configure(new Settings(Set.of(), true, false));
        authorizer.update(List.of(allow("bob", AclOperation.READ, PatternType.PREFIXED, "pay")), true);
        assertThat(decide(ANN, AclOperation.WRITE, "orders").reason()).isEqualTo(Reason.NO_ACL_FOR_RESOURCE);
        assertThat(decide(ANN, AclOperation.WRITE, "payments").allowed()).isFalse();
    }

    @Test
    void letsAnonymousClientsActAsBrokersOnlyWhereBrokersAreAnonymous() {
        authorizer.update(List.of(), true);
        assertThat(mayBeBroker(KafkaPrincipal.ANONYMOUS)).isFalse();
        authorizer.configure(new Settings(Set.of(), false, true));
        assertThat(mayBeBroker(KafkaPrincipal.ANONYMOUS)).isTrue();
        assertThat(mayBeBroker(ANN)).isFalse();
        assertThat(decide(KafkaPrincipal.ANONYMOUS, AclOperation.READ, "t").allowed())
                .isFalse();
    }

    private boolean mayBeBroker(KafkaPrincipal principal) {
        return authorizer
                .decide(principal, HOST, AclOperation.CLUSTER_ACTION, ResourceType.CLUSTER, "kafka-cluster")
                .allowed();
    }

    @Test
    void findsOutWhetherAnyResourceOfATypeIsAllowed() {
        authorizer.update(List.of(allow("ann", AclOperation.WRITE, PatternType.LITERAL, "t")), true);
        assertThat(any(ANN)).isTrue();
        assertThat(any(BOB)).isFalse();
        authorizer.update(
                List.of(
                        allow("ann", AclOperation.WRITE, PatternType.PREFIXED, "team-a"),
                        deny("ann", AclOperation.WRITE, PatternType.PREFIXED, "team")),
                true);
        assertThat(any(ANN)).isFalse();
        authorizer.update(
                List.of(
                        allow("*", AclOperation.ALL, PatternType.LITERAL, "*"),
                        deny("ann", AclOperation.WRITE, PatternType.LITERAL, "t")),
                true);
        assertThat(any(ANN)).isTrue();
        authorizer.update(
                List.of(
                        allow("ann", AclOperation.WRITE, PatternType.LITERAL, "t"),
                        deny("ann", AclOperation.WRITE, PatternType.LITERAL, "*")),
                true);
        assertThat(any(ANN)).isFalse();
    }

    private boolean any(KafkaPrincipal principal) {
        return authorizer.allowsAny(principal, HOST, AclOperation.WRITE, ResourceType.TOPIC);
    }

    @Test
    void responseWaitsForAnUpdateOnAnotherThread() {
        var updated = new Authorizer();
        List<Runnable> tasks = new ArrayList<>();
        updated.updateLater(() -> updated.update(Set.of(), true), tasks::add);

        var hadAclsAtResponse = updated.afterUpdates("response").thenApply(_ -> updated.hasAcls());
        assertThat(hadAclsAtResponse).isNotDone();
        tasks.forEach(Runnable::run);

        assertThat(hadAclsAtResponse).isCompletedWithValue(true);
    }

    @Test
    void readsTheTopicOfSchemasOnlyWithAnAclThatNamesIt() {
        String topic = InternalTopics.SCHEMAS;
        authorizer.update(
                List.of(
                        allow("ann", AclOperation.READ, PatternType.LITERAL, "*"),
                        allow("ann", AclOperation.ALL, PatternType.PREFIXED, "_"),
                        allow("bob", AclOperation.READ, PatternType.LITERAL, topic)),
                true);

        assertThat(decide(ANN, AclOperation.READ, topic).allowed()).isFalse();
        assertThat(decide(ANN, AclOperation.DESCRIBE, topic).allowed()).isTrue();
        assertThat(decide(ANN, AclOperation.READ, "orders").allowed()).isTrue();
        assertThat(decide(BOB, AclOperation.READ, topic).allowed()).isTrue();
    }
}
