package io.millrace.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.access.UserGroups;
import io.millrace.security.sasl.ConfiguredUsers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class AdministratorsTest {
    private static ClusterImage withMembers(String... users) {
        ClusterImage empty = ClusterImage.of(
                1,
                Uuid.ONE_UUID,
                FeatureLevel.LATEST,
                List.of(new BrokerRegistration(0, Uuid.ONE_UUID, 0, List.of(), null, false)),
                List.of(),
                HashTreePMap.empty(),
                0);
        Map<String, List<String>> groups =
                Stream.of(users).collect(Collectors.toMap(user -> user, _ -> List.of("ops")));
        return empty.withAccess(empty.access().withGroups(UserGroups.of(groups, List.of())), empty.features());
    }

    private static Administrators at(ListenerLogins listener) {
        return new Administrators(Set.of(UserGroups.principal("ops")), List.of(listener));
    }

    @Test
    void lastSuperUserStaysInItsGroupUnlessTokensHaveGroups() {
        Administrators certificates = at(new ListenerLogins(List.of(), ConfiguredUsers.NONE, "required", false));
        Administrators tokens = at(new ListenerLogins(List.of("OAUTHBEARER"), ConfiguredUsers.NONE, "none", true));

        assertThat(certificates.lockoutByGroups(withMembers("a", "b"), withMembers("b")))
                .isEmpty();
        assertThat(certificates.lockoutByGroups(withMembers("b"), withMembers()))
                .isPresent();
        assertThat(tokens.lockoutByGroups(withMembers("b"), withMembers())).isEmpty();
    }
}
