package io.millrace.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclPatternsTest {
    private static Optional<String> refusal(ResourceType type, String name, String host, AclPermissionType permission) {
        return AclPatterns.refusal(new AclBinding(
                AclPatterns.of(type, name), new AccessControlEntry("User:ann", host, AclOperation.READ, permission)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hr.a,hr.b | *           | matches no topic
            hr.?      | *           | matches no topic
            ^hr.*     | *           | matches no topic
            hr        | localhost   | matches no client
            hr        | 10.0.0.*    | matches no client
            hr        | 10.0.0.0/33 | matches no client
            hr        | 10.0.0.1:80 | matches no client
            """)
    void refusesADenialThatMatchesNothing(String topic, String host, String reason) {
        assertThat(refusal(ResourceType.TOPIC, topic, host, AclPermissionType.DENY)
                        .orElseThrow())
                .contains(reason);
        assertThat(refusal(ResourceType.TOPIC, topic, host, AclPermissionType.ALLOW))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TOPIC | *                   | 10.0.0.1
            TOPIC | HR_2-a.*            | 10.0.0.0/8
            TOPIC | /subjects/a/b.proto | ::1
            GROUP | team a,b            | 2001:db8::/32
            """)
    void acceptsAnOrdinaryDenial(ResourceType type, String name, String host) {
        assertThat(refusal(type, name, host, AclPermissionType.DENY)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            User:group:temps   | true
            User:user:ann      | true
            User:ann, bob      | true
            User:CN=ann,O=shop | false
            User:sso:ann       | false
            Group:Sales, North | false
            """)
    void refusesADenialForAListOfUsersOrAMistypedType(String principal, boolean isRefused) {
        var denial = new AclBinding(
                AclPatterns.of(ResourceType.TOPIC, "hr.*"),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.DENY));

        assertThat(AclPatterns.refusal(denial).isPresent()).isEqualTo(isRefused);
    }
}
