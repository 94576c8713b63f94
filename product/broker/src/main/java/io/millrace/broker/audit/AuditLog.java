package io.millrace.broker.audit;

import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.security.acl.AclDecision;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.acl.SubjectAcls;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one line of JSON for each event to a logger of its own. Safe for any thread. */
public final class AuditLog {
    public static final String LOGGER = "millrace.audit";

    /** Gets the successful changes, and passes them on to {@link #LOGGER}. */
    public static final String CHANGES_LOGGER = LOGGER + ".changes";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final Logger CHANGES = LoggerFactory.getLogger(CHANGES_LOGGER);
    private static final int FAILURE_CHARS_PER_SECOND = 1_000;
    private static final int USE_CHARS_PER_SECOND = 10_000;
    private static final RepeatedEvents REFUSALS = new RepeatedEvents(FAILURE_CHARS_PER_SECOND);
    /** Separate from the refusals, because a client without a login can have many addresses. */
    private static final RepeatedEvents LOGINS = new RepeatedEvents(FAILURE_CHARS_PER_SECOND);

    private static final RepeatedEvents USES = new RepeatedEvents(USE_CHARS_PER_SECOND);

    private record Use(KafkaPrincipal principal, String host, String clientId, AclOperation operation, String topic) {}

    private AuditLog() {}

    /** An operation that ACLs do not allow. */
    static void denied(
            ClientAccess client, AclOperation operation, ResourceType type, String name, AclDecision decision) {
        if (LOG.isInfoEnabled()) {
            AclBinding rule = decision.rule();
            denied(client, word(operation), resource(type, name), rule == null ? "no ACL allows it" : text(rule));
        }
    }

    /** A request that only brokers may send. */
    public static void deniedToClients(ClientAccess client, String request) {
        denied(client, request, "cluster", "only brokers may send it");
    }

    /** A change of {@code super.users}, or of a group in it, by another user. */
    public static void deniedSuperUsers(ClientAccess client) {
        denied(client, word(AclOperation.ALTER_CONFIGS), BrokerAclKeys.SUPER_USERS, "only super users may change it");
    }

    /** Dead letters that the user who has directed them could not copy itself. */
    public static void deniedDeadLetters(ClientAccess client, String source, String topic) {
        denied(client, "DeadLetters", "topic " + source + " to topic " + topic, "no ACL allows it");
    }

    private static void denied(ClientAccess client, String operation, String resource, String rule) {
        writeOnce(
                REFUSALS,
                source(client),
                event("denied", client)
                        .with("operation", operation)
                        .with("resource", resource)
                        .with("result", "denied")
                        .with("rule", rule)
                        .withIfAny(
                                "tokenGroups",
                                String.join(", ", new TreeSet<>(TokenPrincipal.groups(client.login())))));
    }

    private static String source(ClientAccess client) {
        return client.principal().equals(KafkaPrincipal.ANONYMOUS)
                ? client.host()
                : client.principal().getName();
    }

    private static AuditEvent event(String name, ClientAccess client) {
        return new AuditEvent(name, client.principal().toString(), client.host())
                .withIfAny("name", TokenPrincipal.displayName(client.login()))
                .with("clientId", client.clientId());
    }

    /** Whether the use of topics is written. This is the logger's level DEBUG. */
    static boolean hasDataAccess() {
        return LOG.isDebugEnabled();
    }

    /** A client that reads or writes records. The same use has one line a minute. */
    static void usedTopic(ClientAccess client, AclOperation operation, String topic) {
        Use use = new Use(client.principal(), client.host(), client.clientId(), operation, topic);
        int suppressed = USES.add(source(client), use, nowMs());
        if (suppressed != RepeatedEvents.SUPPRESS) {
            write(
                    event("access", client)
                            .with("operation", word(operation))
                            .with("resource", "topic " + topic)
                            .with("result", "ok"),
                    0);
        }
    }

    /** A commit that may be a reset, or the work of a consumer that assigns its partitions itself. The same one has one line a minute. */
    public static void committedWithoutMembership(ClientAccess client, String group) {
        if (LOG.isInfoEnabled()) {
            AuditEvent event = event("access", client)
                    .with("operation", "OffsetCommit")
                    .with("resource", "group " + group)
                    .with("result", "ok")
                    .shortened();
            if (USES.add(source(client), event.text(), nowMs()) != RepeatedEvents.SUPPRESS) {
                write(event, 0);
            }
        }
    }

    /** A connection whose TLS handshake has failed, or whose other end has not proved that it is a broker. */
    public static void handshakeFailed(InetAddress address, String reason) {
        failed("handshake", address.getHostAddress(), reason);
    }

    /** A client that could not log in. Its user is not known for sure. */
    public static void loginFailed(InetAddress address, String reason) {
        failed("login", address.getHostAddress(), reason);
    }

    private static void failed(String event, String address, String reason) {
        writeOnce(
                LOGINS,
                address,
                new AuditEvent(event, "", address).with("result", "failed").with("reason", reason));
    }

    /**
     * A change by an administrator.
     *
     * @param request name of the API key or of the operation
     * @param error NONE for success
     */
    public static void changed(ClientAccess client, String request, String resource, Errors error) {
        if (!LOG.isInfoEnabled() || error.exception() instanceof AuthorizationException) {
            return; // a denial has a line of its own
        }
        AuditEvent event = event("change", client).with("operation", request).with("resource", resource);
        if (error == Errors.NONE) {
            writeChange(event.with("result", "ok"));
        } else {
            writeOnce(REFUSALS, source(client), event.with("result", "failed").with("reason", error.name()));
        }
    }

    /** A successful change that needs an explanation. */
    public static void changed(ClientAccess client, String operation, String resource, String detail) {
        if (LOG.isInfoEnabled()) {
            writeChange(event("change", client)
                    .with("operation", operation)
                    .with("resource", resource)
                    .with("result", "ok")
                    .with("detail", detail));
        }
    }

    /** An ACL in a few words: {@code User:ann allow read topic orders*}. */
    public static String text(AclBinding acl) {
        AccessControlEntry entry = acl.entry();
        ResourcePattern pattern = acl.pattern();
        return entry.principal()
                + ' '
                + word(entry.permissionType())
                + ' '
                + word(entry.operation())
                + ' '
                + resource(pattern.resourceType(), pattern.name())
                + (pattern.patternType() == PatternType.PREFIXED ? "*" : "")
                + (AclPatterns.hasPlainAsterisk(pattern) ? " (no wildcard)" : "")
                + (entry.host().equals("*") ? "" : " from " + entry.host());
    }

    private static String resource(ResourceType type, String name) {
        return SubjectAcls.subject(type, name)
                .map(subject -> "subject " + subject)
                .orElse(word(type) + ' ' + name);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Clients repeat what fails, so equal events are counted and not written. */
    private static void writeOnce(RepeatedEvents repeated, String source, AuditEvent event) {
        if (LOG.isInfoEnabled()) {
            int suppressed = repeated.add(source, event.shortened().text(), nowMs());
            if (suppressed != RepeatedEvents.SUPPRESS) {
                write(event, suppressed);
            }
        }
    }

    private static void writeChange(AuditEvent event) {
        CHANGES.info("{}", event.line(Instant.now(), 0));
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private static void write(AuditEvent event, int suppressed) {
        LOG.info("{}", event.line(Instant.now(), suppressed));
    }
}
