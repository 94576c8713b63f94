package io.millrace.broker.api.tokens;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.sasl.DelegationTokens;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData.CreatableRenewers;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DelegationTokenHandlersTest {
    private static final KafkaPrincipal ANN = user("ann");
    private static final KafkaPrincipal BOB = user("bob");
    private static final KafkaPrincipal CARL = user("carl");
    private static final long HOUR_MS = 3_600_000;

    private final Authorizer authorizer = new Authorizer();
    private TestCluster cluster;
    private TokenRequests requests;

    private static KafkaPrincipal user(String name) {
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        authorizer.update(List.of(), true);
        cluster = TestCluster.start(directory);
        DelegationTokens secrets = new DelegationTokens(
                "key", () -> cluster.metadata.image().access().tokens());
        requests = new TokenRequests(cluster.metadata, secrets, 10 * HOUR_MS, HOUR_MS);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ClientAccess access(KafkaPrincipal client) {
        return new ClientAccess(authorizer, client, "127.0.0.1");
    }

    private void allow(KafkaPrincipal client, AclOperation operation, KafkaPrincipal owner) {
        AclBinding rule = new AclBinding(
                new ResourcePattern(ResourceType.USER, owner.toString(), PatternType.LITERAL),
                new AccessControlEntry(client.toString(), "*", operation, AclPermissionType.ALLOW));
        authorizer.update(List.of(rule), true);
    }

    private CreateDelegationTokenResponseData create(KafkaPrincipal client, CreateDelegationTokenRequestData request)
            throws Exception {
        return TestCluster.send(
                access(client),
                new CreateDelegationTokenHandler(requests),
                3,
                request,
                CreateDelegationTokenResponseData.class);
    }

    /** Ann's token, which Bob may renew. */
    private CreateDelegationTokenResponseData create() throws Exception {
        CreatableRenewers bob = new CreatableRenewers().setPrincipalType("User").setPrincipalName("bob");
        return create(ANN, new CreateDelegationTokenRequestData().setRenewers(List.of(bob)));
    }

    private RenewDelegationTokenResponseData renew(KafkaPrincipal client, byte[] secret, long periodMs)
            throws Exception {
        return TestCluster.send(
                access(client),
                new RenewDelegationTokenHandler(requests),
                2,
                new RenewDelegationTokenRequestData().setHmac(secret).setRenewPeriodMs(periodMs),
                RenewDelegationTokenResponseData.class);
    }

    private ExpireDelegationTokenResponseData expire(KafkaPrincipal client, byte[] secret, long periodMs)
            throws Exception {
        return TestCluster.send(
                access(client),
                new ExpireDelegationTokenHandler(requests),
                2,
                new ExpireDelegationTokenRequestData().setHmac(secret).setExpiryTimePeriodMs(periodMs),
                ExpireDelegationTokenResponseData.class);
    }

    private DescribeDelegationTokenResponseData describe(KafkaPrincipal client) throws Exception {
        return TestCluster.send(
                access(client),
                new DescribeDelegationTokenHandler(requests),
                3,
                new DescribeDelegationTokenRequestData().setOwners(null),
                DescribeDelegationTokenResponseData.class);
    }

    @Test
    void tokenExpiresUnlessItIsRenewed() throws Exception {
        CreateDelegationTokenResponseData token = create();

        assertThat(token.principalName()).isEqualTo("ann");
        assertThat(token.expiryTimestampMs() - token.issueTimestampMs()).isEqualTo(HOUR_MS);
        assertThat(token.maxTimestampMs() - token.issueTimestampMs()).isEqualTo(10 * HOUR_MS);
        assertThat(renew(BOB, token.hmac(), -1).expiryTimestampMs())
                .isBetween(token.expiryTimestampMs(), token.maxTimestampMs());
        assertThat(renew(BOB, token.hmac(), 1000).expiryTimestampMs()).isLessThan(token.expiryTimestampMs());
        assertThat(expire(ANN, token.hmac(), Long.MAX_VALUE).expiryTimestampMs())
                .isEqualTo(token.maxTimestampMs());
    }

    @Test
    void onlyOwnerAndRenewersUseToken() throws Exception {
        byte[] secret = create().hmac();

        assertThat(describe(ANN).tokens()).hasSize(1);
        assertThat(describe(BOB).tokens()).hasSize(1);
        assertThat(describe(CARL).tokens()).isEmpty();
        short mismatch = Errors.DELEGATION_TOKEN_OWNER_MISMATCH.code();
        assertThat(renew(CARL, secret, -1).errorCode()).isEqualTo(mismatch);
        assertThat(expire(CARL, secret, -1).errorCode()).isEqualTo(mismatch);
        assertThat(expire(BOB, secret, -1).errorCode()).isZero();
        assertThat(expire(BOB, secret, -1).errorCode()).isEqualTo(Errors.DELEGATION_TOKEN_NOT_FOUND.code());
    }

    @Test
    void createsTokensForOthersWithPermission() throws Exception {
        CreateDelegationTokenRequestData request = new CreateDelegationTokenRequestData()
                .setOwnerPrincipalType("User")
                .setOwnerPrincipalName("bob");

        assertThat(create(ANN, request).errorCode()).isEqualTo(Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED.code());
        assertThat(create(BOB, request).errorCode()).isZero();

        allow(ANN, AclOperation.CREATE_TOKENS, BOB);
        CreateDelegationTokenResponseData token = create(ANN, request);
        assertThat(token.errorCode()).isZero();
        assertThat(token.principalName()).isEqualTo("bob");
        assertThat(token.tokenRequesterPrincipalName()).isEqualTo("ann");
    }

    @Test
    void describesTokensOfOthersWithPermission() throws Exception {
        create();
        allow(CARL, AclOperation.DESCRIBE_TOKENS, ANN);
        assertThat(describe(CARL).tokens()).hasSize(1);
        allow(CARL, AclOperation.DESCRIBE_TOKENS, BOB);
        assertThat(describe(CARL).tokens()).isEmpty();
    }

    @Test
    void deletesExpiredTokensWhenAnotherIsCreated() throws Exception {
        cluster.apply(new SetDelegationToken(new DelegationTokenImage("old", ANN, ANN, List.of(), 0, 1, 1)));
        assertThat(describe(ANN).tokens()).isEmpty();

        create();

        assertThat(cluster.metadata.image().access().tokens()).hasSize(1).doesNotContainKey("old");
    }

    @Test
    void refusesClientsWithoutUserOrWithToken() throws Exception {
        KafkaPrincipal withToken = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "ann", true);
        for (KafkaPrincipal client : List.of(KafkaPrincipal.ANONYMOUS, withToken)) {
            short refused = Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
            assertThat(create(client, new CreateDelegationTokenRequestData()).errorCode())
                    .isEqualTo(refused);
            assertThat(renew(client, new byte[0], -1).errorCode()).isEqualTo(refused);
            assertThat(expire(client, new byte[0], -1).errorCode()).isEqualTo(refused);
            assertThat(describe(client).errorCode()).isEqualTo(refused);
        }
        requests = new TokenRequests(cluster.metadata, null, HOUR_MS, HOUR_MS);
        assertThat(describe(ANN).errorCode()).isEqualTo(Errors.DELEGATION_TOKEN_AUTH_DISABLED.code());
    }
}
