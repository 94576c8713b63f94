package io.millrace.cli.command;

import io.millrace.metadata.config.KeysWithoutEffect;
import io.millrace.migration.admin.AdminResponses;
import io.millrace.migration.records.ClusterAdmin;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.security.acl.Principals;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that sends requests to the cluster through Kafka's admin client. */
public abstract class AdminCommand extends ResultCommand {
    @Mixin
    protected ClientOptions client = new ClientOptions();

    /** Runs the command. Exceptions become error messages, see {@link CommandErrors}. */
    protected abstract void run(Admin admin);

    @Override
    public final Integer call() {
        try (Admin admin = client.admin()) {
            run(admin);
        }
        return ExitCode.DONE;
    }

    /** Warns of topic configurations that Millrace accepts and ignores. The warning goes to stderr, where it does not disturb JSON. */
    protected final void warnOfKeysWithoutEffect(Set<String> configKeys) {
        KeysWithoutEffect.warning(KeysWithoutEffect.among(ConfigResource.Type.TOPIC, configKeys))
                .ifPresent(warning -> err().println("millrace: " + warning));
    }

    /** Warns of a principal that brokers accept, as in Kafka, although it probably matches no client. */
    protected final void warnOfUnusedPrincipal(String principal) {
        Principals.warning(principal)
                .ifPresent(warning -> err().println("millrace: " + warning + " Name each user instead."));
    }

    /** Returns the client for Millrace's own operations. */
    public static OperationClient operations(Admin admin) {
        return ClusterAdmin.operations(admin);
    }

    /** See {@link AdminResponses#await}. */
    public static <T> T await(@Nullable KafkaFuture<T> future) {
        return AdminResponses.await(future);
    }

    /** Like {@link #await(KafkaFuture)}, but throws {@code replacement} for a failure of type {@code notFound}. */
    public static <T> T await(
            @Nullable KafkaFuture<T> future, Class<? extends Exception> notFound, CliException replacement) {
        try {
            return await(future);
        } catch (RuntimeException e) {
            if (notFound.isInstance(e)) {
                replacement.initCause(e);
                throw replacement;
            }
            throw e;
        }
    }

    /** Waits for the response to a request about one topic, and tells the user if the topic does not exist. */
    public static <T> T awaitTopic(String topic, @Nullable KafkaFuture<T> future) {
        return await(future, UnknownTopicOrPartitionException.class, CliException.topicNotFound(topic));
    }

    /** Fails if the topic does not exist. */
    public static TopicDescription describeTopic(Admin admin, String topic) {
        return awaitTopic(
                topic, admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
    }
}
