package io.millrace.connect.guard;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.millrace.migration.admin.AdminResponses;
import io.millrace.system.Sha256;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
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

    private final Map<String, Object> connection;
    private final boolean hasLogins;
    private final Semaphore checks = new Semaphore(4);
    private final String salt = Uuid.randomUuid().toString();

    /** By a hash of the login. A changed password or ACL takes effect after this time. */
    private final Cache<String, User> checked = CacheBuilder.newBuilder()
            .maximumSize(1_000)
            .expireAfterWrite(Duration.ofSeconds(10))
            .build();

    /** @param allowed the operations on the cluster */
    record User(String name, Set<AclOperation> allowed) {}

    /**
     * @param worker the connection of the worker itself
     * @param hasLogins whether that uses SASL. Otherwise all requests have the rights of a client without a certificate
     * @param lendsCertificate whether they rather have those of the worker's certificate
     */
    public ClusterLogins(Map<String, Object> worker, boolean hasLogins, boolean lendsCertificate) {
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
        String login = hasLogins ? decode(authorization) : "";
        String key = HexFormat.of().formatHex(Sha256.newDigest().digest(Utils.utf8(salt + login)));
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

    /** Returns USER:PASSWORD. */
    private static String decode(@Nullable String authorization) {
        String advice = "Log in with HTTP Basic authentication, as a user of the cluster";
        if (authorization == null || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            throw new ConnectRestException(401, advice);
        }
        try {
            String login = Utils.utf8(Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip()));
            if (!login.matches("[^:\\p{Cntrl}]+:\\P{Cntrl}+")) {
                throw new ConnectRestException(401, advice);
            }
            return login;
        } catch (IllegalArgumentException e) {
            throw new ConnectRestException(401, advice, e);
        }
    }

    private User logIn(String login) {
        Map<String, Object> config = new HashMap<>(connection);
        String name = KafkaPrincipal.ANONYMOUS.getName();
        if (hasLogins) {
            name = login.substring(0, login.indexOf(':'));
            Class<?> module = "PLAIN".equals(config.get(SaslConfigs.SASL_MECHANISM))
                    ? PlainLoginModule.class
                    : ScramLoginModule.class;
            config.put(
                    SaslConfigs.SASL_JAAS_CONFIG,
                    module.getName() + " required username=" + quoted(name) + " password="
                            + quoted(login.substring(name.length() + 1)) + ';');
        }
        try (Admin admin = Admin.create(config)) {
            var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
            return new User(
                    name, Objects.requireNonNullElse(AdminResponses.await(cluster.authorizedOperations()), Set.of()));
        } catch (AuthenticationException e) {
            throw new ConnectRestException(
                    401,
                    hasLogins
                            ? "Authentication failed: unknown user or wrong password"
                            : "The cluster accepts only certificates. Use 'millrace connector', or start the worker with --insecure",
                    e);
        } catch (KafkaException e) {
            throw new ConnectRestException(
                    503, "Cannot check the login, because the cluster does not answer. Run 'millrace doctor'", e);
        }
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
