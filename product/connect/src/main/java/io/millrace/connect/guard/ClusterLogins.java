package io.millrace.connect.guard;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.client.AdminResponses;
import io.millrace.system.Sha256;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.jspecify.annotations.Nullable;

/** Checks a user of the REST API by logging in at the cluster in that user's name. Safe for any thread. */
public final class ClusterLogins {
    private static final int TIMEOUT_MS = 15_000;
    private static final String BASIC = "basic ";
    private static final Pattern BEARER = Pattern.compile("(?i)bearer +([\\w-]+\\.([\\w-]+)\\.[\\w-]*) *");
    private static final String ADVICE =
            "Log in as a user of the cluster, with a password (Basic) or a JSON Web Token (Bearer)";
    private static final JsonMapper JSON = new JsonMapper();

    private final Map<String, Object> connection;
    private final boolean hasLogins;
    private final Function<String, Map<String, String>> tokenLogin;
    private final Semaphore checks = new Semaphore(4);
    private final String salt = Uuid.randomUuid().toString();

    /** By a hash of the login. A changed password or ACL takes effect after this time. */
    private final Cache<String, User> checked = CacheBuilder.newBuilder()
            .maximumSize(1_000)
            .expireAfterWrite(Duration.ofSeconds(10))
            .build();

    /** @param allowed the operations on the cluster */
    record User(String principal, Set<AclOperation> allowed) {}

    /**
     * @param properties of a client that logs in so
     * @param refusal the message if the cluster refuses that client
     */
    private record ApiLogin(String principal, Map<String, String> properties, String refusal) {}

    /**
     * @param worker the connection of the worker itself
     * @param hasLogins whether that uses SASL. Otherwise all requests have the rights of a client without a certificate
     * @param lendsCertificate whether they rather have those of the worker's certificate
     * @param tokenLogin gives the properties of a client that logs in with a token
     */
    public ClusterLogins(
            Map<String, Object> worker,
            boolean hasLogins,
            boolean lendsCertificate,
            Function<String, Map<String, String>> tokenLogin) {
        this.tokenLogin = tokenLogin;
        this.hasLogins = hasLogins;
        this.connection = new HashMap<>(worker);
        connection
                .keySet()
                .removeIf(key ->
                        key.startsWith("sasl.") || (key.startsWith("ssl.key") && !hasLogins && !lendsCertificate));
        String mechanism = String.valueOf(worker.get(SaslConfigs.SASL_MECHANISM));
        connection.putAll(Map.of(
                SaslConfigs.SASL_MECHANISM,
                mechanism.matches("PLAIN|SCRAM-.*") ? mechanism : "SCRAM-SHA-256",
                CommonClientConfigs.CLIENT_ID_CONFIG,
                "millrace-connect-login",
                CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG,
                "",
                CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG,
                TIMEOUT_MS,
                CommonClientConfigs.DEFAULT_API_TIMEOUT_MS_CONFIG,
                TIMEOUT_MS));
    }

    /** @throws ConnectRestException with 401, 429 or 503 */
    User check(@Nullable String authorization) {
        String header = hasLogins ? Objects.toString(authorization, "") : "";
        ApiLogin login = decode(header);
        String key = HexFormat.of().formatHex(Sha256.newDigest().digest(Utils.utf8(salt + header)));
        User user = checked.getIfPresent(key);
        if (user == null) {
            acquire();
            try {
                user = checked.getIfPresent(key);
                user = user == null ? logIn(login) : user;
                checked.asMap().putIfAbsent(key, user);
            } finally {
                checks.release();
            }
        }
        return user;
    }

    private void acquire() {
        try {
            if (!checks.tryAcquire(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                throw new ConnectRestException(429, "Too many logins are in progress. Try again");
            }
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private ApiLogin decode(String header) {
        if (!hasLogins) {
            return new ApiLogin(
                    KafkaPrincipal.ANONYMOUS.toString(),
                    Map.of(),
                    "The cluster accepts only certificates. Use 'millrace connector', or start the worker with --insecure");
        }
        try {
            Matcher bearer = BEARER.matcher(header);
            return bearer.matches() ? ofToken(bearer.group(1), bearer.group(2)) : ofPassword(header);
        } catch (IllegalArgumentException | IOException e) {
            throw new ConnectRestException(401, ADVICE, e);
        }
    }

    /** The brokers verify the token. Only they know which claim is the user's name, so the subject stands for it. */
    private ApiLogin ofToken(String token, String claims) throws IOException {
        return new ApiLogin(
                "Token:"
                        + JSON.readTree(Base64.getUrlDecoder().decode(claims))
                                .path("sub")
                                .asText(),
                tokenLogin.apply(token),
                "Authentication failed: the cluster has refused the token. Its audit log has the reason");
    }

    private ApiLogin ofPassword(String header) {
        String login = header.regionMatches(true, 0, BASIC, 0, BASIC.length())
                ? Utils.utf8(Base64.getDecoder()
                        .decode(header.substring(BASIC.length()).strip()))
                : "";
        if (!login.matches("[^:\\p{Cntrl}]+:\\P{Cntrl}+")) {
            throw new ConnectRestException(401, ADVICE);
        }
        String name = login.substring(0, login.indexOf(':'));
        Class<?> module = "PLAIN".equals(connection.get(SaslConfigs.SASL_MECHANISM))
                ? PlainLoginModule.class
                : ScramLoginModule.class;
        return new ApiLogin(
                "User:" + name,
                Map.of(
                        SaslConfigs.SASL_JAAS_CONFIG,
                        module.getName() + " required username=" + quoted(name) + " password="
                                + quoted(login.substring(name.length() + 1)) + ';'),
                "Authentication failed: unknown user or wrong password");
    }

    private User logIn(ApiLogin login) {
        Map<String, Object> config = new HashMap<>(connection);
        config.putAll(login.properties());
        try (Admin admin = Admin.create(config)) {
            var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
            return new User(
                    login.principal(),
                    Objects.requireNonNullElse(AdminResponses.await(cluster.authorizedOperations()), Set.of()));
        } catch (UnsupportedSaslMechanismException e) {
            throw new ConnectRestException(401, "The cluster does not accept this kind of login: " + e.getMessage(), e);
        } catch (AuthenticationException e) {
            throw new ConnectRestException(401, login.refusal(), e);
        } catch (KafkaException e) {
            throw new ConnectRestException(
                    503, "Cannot check the login, because the cluster does not answer. Run 'millrace doctor'", e);
        }
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
