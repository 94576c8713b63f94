package io.millrace.compat.oracle;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_AUTHENTICATE;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_HANDSHAKE;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** SCRAM credentials, and SASL requests to a listener without authentication. */
final class UserScenarios {
    private static final int SHA_256 = 1;
    private static final int SHA_512 = 2;
    private static final int UNKNOWN_MECHANISM = 9;

    private UserScenarios() {}

    static List<Scenario> all() {
        return List.of(
                Scenario.of(ALTER_USER_SCRAM_CREDENTIALS, "created, changed and deleted credentials", e -> {
                    String user = e.name("ann");
                    e.send(alter(List.of(), List.of(credential(user, SHA_256, 4096))));
                    e.send(alter(List.of(), List.of(credential(user, SHA_512, 16_384))));
                    awaitCredentials(e, user, 2);
                    e.send(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, describe(user));
                    e.send(alter(List.of(), List.of(credential(user, SHA_256, 5000))));
                    e.send(alter(List.of(deletion(user, SHA_512)), List.of()));
                    awaitCredentials(e, user, 1);
                    e.send(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, describe(user));
                    e.send(alter(List.of(deletion(user, SHA_512)), List.of()));
                    e.send(alter(List.of(deletion(user, SHA_256)), List.of()));
                    awaitCredentials(e, user, 0);
                    e.send(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, describe(user));
                }),
                Scenario.of(ALTER_USER_SCRAM_CREDENTIALS, "invalid credentials", e -> {
                    String user = e.name("ann");
                    e.send(alter(List.of(), List.of(credential("", SHA_256, 4096))));
                    e.send(alter(List.of(), List.of(credential(user, UNKNOWN_MECHANISM, 4096))));
                    e.send(alter(List.of(), List.of(credential(user, SHA_256, 4095))));
                    e.send(alter(List.of(), List.of(credential(user, SHA_256, 16_385))));
                    e.send(alter(List.of(), List.of(credential(user, SHA_256, -1))));
                    e.send(alter(List.of(deletion("", SHA_256), deletion(user, UNKNOWN_MECHANISM)), List.of()));
                    e.send(alter(List.of(deletion(user, SHA_256)), List.of()));
                    e.send(alter(List.of(), List.of()));
                }),
                Scenario.of(ALTER_USER_SCRAM_CREDENTIALS, "several credentials in one request", e -> {
                    String user = e.name("ann");
                    e.send(alter(
                            List.of(),
                            List.of(
                                    credential(user, SHA_256, 4096),
                                    credential(user, SHA_512, 4096),
                                    credential(e.name("bob"), SHA_256, 4096))));
                    awaitCredentials(e, e.name("bob"), 1);
                    e.send(alter(
                            List.of(deletion(e.name("bob"), SHA_256)),
                            List.of(credential(e.name("bob"), SHA_256, 4096))));
                    e.send(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, describe(user, e.name("bob")));
                }),
                Scenario.of(SASL_HANDSHAKE, "listener without authentication", e -> {
                    e.send(new SaslHandshakeRequestData().setMechanism("PLAIN"));
                    e.send(new SaslHandshakeRequestData().setMechanism("none"));
                }),
                Scenario.of(SASL_AUTHENTICATE, "listener without authentication", e -> {
                    e.send(new SaslAuthenticateRequestData().setAuthBytes(new byte[] {0, 1, 0, 1}));
                }),
                Scenario.of(DESCRIBE_USER_SCRAM_CREDENTIALS, "unknown and repeated users", e -> {
                    e.send(describe(e.name("none")));
                    e.send(describe(e.name("none"), e.name("none"), e.name("other")));
                    e.send(describe(""));
                }));
    }

    /** Waits for a change, because Apache Kafka responds before its brokers have applied it. */
    private static void awaitCredentials(Exchange e, String user, int count) throws IOException {
        e.sendUntil(
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                describe(user),
                DescribeUserScramCredentialsResponseData.class,
                response -> response.results().getFirst().credentialInfos().size() == count);
    }

    private static DescribeUserScramCredentialsRequestData describe(String... users) {
        return new DescribeUserScramCredentialsRequestData()
                .setUsers(Arrays.stream(users)
                        .map(user -> new UserName().setName(user))
                        .toList());
    }

    private static AlterUserScramCredentialsRequestData alter(
            List<ScramCredentialDeletion> deletions, List<ScramCredentialUpsertion> upsertions) {
        return new AlterUserScramCredentialsRequestData()
                .setDeletions(deletions)
                .setUpsertions(upsertions);
    }

    private static ScramCredentialDeletion deletion(String user, int mechanism) {
        return new ScramCredentialDeletion().setName(user).setMechanism((byte) mechanism);
    }

    private static ScramCredentialUpsertion credential(String user, int mechanism, int iterations) {
        return new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism((byte) mechanism)
                .setIterations(iterations)
                .setSalt(new byte[] {1, 2, 3})
                .setSaltedPassword(new byte[] {4, 5, 6});
    }
}
