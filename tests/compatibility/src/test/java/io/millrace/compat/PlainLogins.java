package io.millrace.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Users who log in with PLAIN and a password that is their name. The user {@code admin} is a super user. */
public final class PlainLogins {
    private static final String ADMIN_LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"admin\" ";

    private PlainLogins() {}

    /** Returns the setting that declares the users, which both Apache Kafka and Millrace understand. */
    public static Map.Entry<String, String> users(Collection<String> users) {
        var passwords = users.stream()
                .map(user -> "user_" + user + "=\"" + user + "\"")
                .collect(Collectors.joining(" ", "user_admin=\"admin\" ", ";"));
        return Map.entry("listener.name.plaintext.plain.sasl.jaas.config", ADMIN_LOGIN + passwords);
    }

    public static Map<String, String> apacheKafkaSettings(Collection<String> users) {
        return Map.ofEntries(
                users(users),
                Map.entry("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT"),
                Map.entry("sasl.enabled.mechanisms", "PLAIN"),
                Map.entry("sasl.mechanism.inter.broker.protocol", "PLAIN"),
                Map.entry("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                Map.entry("super.users", "User:admin;User:ANONYMOUS"));
    }

    /** Returns the settings with which a Java client logs in as {@code admin}. */
    public static Map<String, String> adminLogin() {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                ADMIN_LOGIN + ";");
    }

    /** Logs a user in on a new connection, and returns that. */
    public static RawConnection logIn(RawConnection connection, String user) throws IOException {
        connection.send(ApiKeys.SASL_HANDSHAKE, (short) 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        var token = ("\0" + user + "\0" + user).getBytes(UTF_8);
        var answer = (SaslAuthenticateResponseData) connection.send(
                ApiKeys.SASL_AUTHENTICATE, (short) 2, new SaslAuthenticateRequestData().setAuthBytes(token));
        if (answer.errorCode() != 0) {
            throw new IOException(user + " cannot log in: " + answer.errorMessage());
        }
        return connection;
    }
}
