package io.millrace.cli.command;

import io.millrace.api.admin.UserGroupsReport;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.config.KeysWithoutEffect;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.security.acl.Principals;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that sends requests to the cluster through Kafka's admin client. */
public abstract class AdminCommand extends ResultCommand {
    public static final Comparator<TopicPartition> PARTITION_ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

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
                .ifPresent(this::warn);
    }

    /** Warns of a principal that brokers accept, as in Kafka, although it probably matches no client. */
    protected final void warnOfUnusedPrincipal(Admin admin, String principal) {
        Principals.warning(
                        principal,
                        group -> UserGroupsReport.of(operations(admin))
                                .warnings()
                                .apply(group))
                .ifPresent(this::warn);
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

    /** All brokers, including fenced ones. */
    public static Collection<Node> allBrokers(Admin admin) {
        return await(admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                .nodes());
    }

    /** The names of all topics, including internal ones. */
    public static Set<String> allTopicNames(Admin admin) {
        return await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    }

    /** Describes each partition of these topics. */
    public static Map<TopicPartition, TopicPartitionInfo> describePartitions(Admin admin, Collection<String> topics) {
        Map<TopicPartition, TopicPartitionInfo> partitions = new TreeMap<>(PARTITION_ORDER);
        for (TopicDescription topic :
                await(admin.describeTopics(topics).allTopicNames()).values()) {
            topic.partitions()
                    .forEach(info -> partitions.put(new TopicPartition(topic.name(), info.partition()), info));
        }
        return partitions;
    }

    /** Fails if the topic does not exist. */
    public static TopicDescription describeTopic(Admin admin, String topic) {
        return awaitTopic(
                topic, admin.describeTopics(List.of(topic)).topicNameValues().get(topic));
    }

    /** Classic groups also serve other programs than consumers, for which the client throws an IllegalArgumentException. */
    public static ConsumerGroupDescription describeConsumerGroup(Admin admin, String group) {
        try {
            return await(admin.describeConsumerGroups(List.of(group))
                    .describedGroups()
                    .get(group));
        } catch (IllegalArgumentException e) {
            throw CliException.failed(
                    e.getMessage() + " For the workers of Kafka Connect, see 'millrace connector list'.", e);
        }
    }
}
