package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.security.ClusterKey;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class ConfiguredUsersTest {
    private static final String MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final PMap<String, PMap<ScramMechanism, StoredScramCredential>> CLUSTER_USERS =
            HashTreePMap.<String, PMap<ScramMechanism, StoredScramCredential>>empty()
                    .plus("ann", password("of the cluster"))
                    .plus("bob", password("bobs"));

    private final ConfiguredUsers configured = ConfiguredUsers.parse(
            "CLIENTS",
            MODULE + " required username=\"admin\" password=\"x\" user_admin=\"x\" user_ann=\"of the file\";");

    private static PMap<ScramMechanism, StoredScramCredential> password(String text) {
        return HashTreePMap.singleton(
                ScramMechanism.SCRAM_SHA_256, Passwords.verifier(ScramMechanism.SCRAM_SHA_256, text));
    }

    private boolean isAccepted(String user, String password) {
        UserCredentials users = new UserCredentials(() -> CLUSTER_USERS, ClusterKey.random());
        SaslExchange exchange = new SaslExchange(SaslExchange.PLAIN, new SaslServers(users, configured, null, null));
        try {
            exchange.evaluate(("\0" + user + '\0' + password).getBytes(StandardCharsets.UTF_8));
        } catch (SaslAuthenticationException refused) {
            return false;
        }
        return exchange.isComplete()
                && exchange.isUserKnown()
                && exchange.user().equals(user);
    }

    @Test
    void authenticatesUsersOfTheConfigurationAndOfTheCluster() {
        assertThat(isAccepted("admin", "x")).isTrue();
        assertThat(isAccepted("bob", "bobs")).isTrue();
        assertThat(isAccepted("admin", "y")).isFalse();
        assertThat(isAccepted("carl", "x")).isFalse();
    }

    @Test
    void passwordOfTheConfigurationReplacesThatOfTheCluster() {
        assertThat(isAccepted("ann", "of the file")).isTrue();
        assertThat(isAccepted("ann", "of the cluster")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "user_ann=secret",
                MODULE + " required user_ann=\"secret\"",
                "x.Module required a=\"secret\";"
            })
    void rejectsOtherConfigurationsWithoutShowingTheirPasswords(String text) {
        assertThatThrownBy(() -> ConfiguredUsers.parse("CLIENTS", text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(MODULE)
                .hasMessageNotContaining("secret");
    }
}
