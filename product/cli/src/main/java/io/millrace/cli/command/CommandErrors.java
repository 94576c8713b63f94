package io.millrace.cli.command;

import io.millrace.client.AdminResponses;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.migration.MigrationException;
import io.millrace.migration.schemas.RegistryUnavailableException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.jspecify.annotations.Nullable;

/** Maps exceptions to error messages and exit codes. */
public final class CommandErrors {
    public static final String WHERE_THE_CA_IS =
            "If Millrace has created the broker's certificate, the CA certificate is"
                    + " meta/ca.pem in its data directory. Otherwise, take the root certificate of your own authority.";

    private CommandErrors() {}

    public static CliException explain(Throwable failure) {
        Throwable cause = AdminResponses.unwrapped(failure);
        String message = message(cause);
        return switch (cause) {
            case CliException explained -> explained;
            case InvalidChangeException e -> failure(ExitCode.USAGE, e, String.valueOf(e.getMessage()));
            case MigrationException e -> failure(exitCode(e.kind()), e, String.valueOf(e.getMessage()));
            case RegistryUnavailableException e -> failure(ExitCode.UNREACHABLE, e, String.valueOf(e.getMessage()));
            case TimeoutException e -> failure(ExitCode.UNREACHABLE, e, timeout(e, message));
            case DisconnectException e ->
                failure(
                        ExitCode.UNREACHABLE,
                        e,
                        "The broker closed the connection: " + message
                                + ". Check that this is the port of a Kafka listener, and that security.protocol"
                                + " matches the listener.");
            case TopicExistsException e ->
                failure(ExitCode.FAILED, e, message + ". --if-not-exists skips topics that exist.");
            case SslAuthenticationException e -> failure(ExitCode.FAILED, e, explainHandshake(rootCause(e)));
            case AuthenticationException e when loginFailure(e) instanceof CliException explained -> explained;
            case AuthenticationException e ->
                failure(
                        ExitCode.FAILED,
                        e,
                        "Authentication failed: " + message.replaceFirst("^Authentication failed: ", "")
                                + ". With single sign-on, run 'millrace login'. Any other login belongs in a properties file"
                                + " for Kafka's Java clients, which you name with --client-config.");
            case AuthorizationException e -> failure(ExitCode.FAILED, e, "Not authorized: " + message + '.');
            case UnsupportedVersionException e ->
                failure(ExitCode.FAILED, e, "The broker does not support this request: " + message + '.');
            case OffsetOutOfRangeException e ->
                failure(ExitCode.FAILED, e, message + ". --from beginning starts at the first record.");
            // Kafka's message can quote a part of the password.
            case IllegalArgumentException e
            when ClientFailure.INVALID_JAAS_CONFIG.matches(e) ->
                failure(
                        ExitCode.USAGE,
                        e,
                        "The client property sasl.jaas.config is missing or invalid. For SCRAM, write:"
                                + " org.apache.kafka.common.security.scram.ScramLoginModule required"
                                + " username=\"USER\" password=\"PASSWORD\";");
            case IllegalStateException e
            when ClientFailure.REFUSED_JOBS.matches(e) ->
                failure(
                        ExitCode.FAILED,
                        e,
                        "This cluster gives the queue no jobs, because it is not the primary. 'millrace standby status' names the primary.");
            case OutOfMemoryError e -> failure(ExitCode.FAILED, e, explainHeap());
            case ConfigException e -> failure(ExitCode.USAGE, e, message + '.');
            case Throwable e
            when isUnreadableBatch(e) ->
                failure(
                        ExitCode.FAILED,
                        e,
                        "A record batch cannot be read: " + message
                                + ". 'millrace cluster verify' names its offsets, and how to get past them.");
            case KafkaException e -> failure(ExitCode.FAILED, e, explainClientFailure(e));
            default ->
                failure(
                        ExitCode.FAILED,
                        cause,
                        "Unexpected " + cause.getClass().getSimpleName() + ": " + message
                                + ". This is a bug in Millrace. --verbose shows the stack trace.");
        };
    }

    /** The codecs throw exceptions of any type. Only their origin in Kafka's reader of records tells them from bugs. */
    private static boolean isUnreadableBatch(Throwable failure) {
        return Stream.of(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().startsWith(DefaultRecordBatch.class.getName())
                        && Set.of("recordInputStream", "next").contains(frame.getMethodName()));
    }

    /** Kafka's client wraps the failure of a {@link SavedLogin} several times. */
    private static @Nullable Throwable loginFailure(@Nullable Throwable failure) {
        return failure == null || failure instanceof CliException ? failure : loginFailure(failure.getCause());
    }

    private static String explainHeap() {
        long bytes = Runtime.getRuntime().maxMemory();
        return "The command has stopped, because its heap of " + (bytes >> 20)
                + " MB is too small. Run it again with more, such as MILLRACE_JAVA_OPTS=-Xmx"
                + Math.ceilDiv(4 * bytes, 1 << 30) + "g.";
    }

    private static String explainHandshake(Throwable cause) {
        if (cause instanceof CertificateNotYetValidException || cause instanceof CertificateExpiredException) {
            return "TLS handshake failed: the broker's certificate is not valid at this time (" + message(cause)
                    + "). Check the clocks of both machines, and renew the certificate. A Millrace broker"
                    + " renews a certificate of its cluster when it restarts.";
        }
        return "TLS handshake failed: " + message(cause)
                + ". If the broker's certificate is not trusted, set ssl.truststore.location to its CA"
                + " certificate in the file for --client-config, in place of any ssl.truststore.certificates. "
                + WHERE_THE_CA_IS;
    }

    private static String explainClientFailure(KafkaException failure) {
        Throwable cause = rootCause(failure);
        return ClientFailure.CORRUPT_RECORDS.matches(cause)
                ? message(cause)
                        + ". Run 'millrace cluster verify' to repair damaged records, and then this command again."
                : message(failure) + '.';
    }

    private static int exitCode(MigrationException.Kind kind) {
        return switch (kind) {
            case FAILED -> ExitCode.FAILED;
            case INVALID_ARGUMENT -> ExitCode.USAGE;
            case NOT_FOUND -> ExitCode.NOT_FOUND;
        };
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? failure : rootCause(cause);
    }

    private static String timeout(TimeoutException failure, String message) {
        if (ClientFailure.NO_LEADER.matches(failure)) {
            return "Cannot find the leader of a partition: " + message
                    + ". Run 'millrace doctor' to see which brokers are down.";
        }
        if (ClientFailure.EXPIRED_RECORDS.matches(failure)) {
            return "No broker has accepted the records in time. " + FullDiskDetection.POSSIBLE_CAUSES;
        }
        return "No response from the broker: " + message
                + ". Check that the broker is running, that this machine can reach the address it"
                + " advertises, and that security.protocol and login (--client-config) match its"
                + " listener. --timeout SECONDS waits longer. If other commands work, a coordinator may lack"
                + " in-sync replicas, which 'millrace doctor' shows.";
    }

    private static CliException failure(int exitCode, Throwable cause, String message) {
        return new CliException(exitCode, message, cause);
    }

    /** The exception's message in one line without a full stop, or its class name if it has none. */
    private static String message(Throwable cause) {
        String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return cause.getClass().getSimpleName();
        }
        String line = message.strip().replaceAll("\\s*\\R\\s*", " ");
        return line.endsWith(".") ? line.substring(0, line.length() - 1) : line;
    }
}
