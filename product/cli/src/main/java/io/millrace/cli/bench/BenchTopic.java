package io.millrace.cli.bench;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.BootstrapServers;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.topic.DeletedTopicsClient;
import io.millrace.client.OffsetReader;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * A topic with a random name that exists for one measurement.
 *
 * @param brokers all known addresses of the cluster
 * @param failoverTimeout time that the cluster gets to replace a leader or its controller
 */
record BenchTopic(Admin admin, BootstrapServers brokers, String name, Duration failoverTimeout) {
    static String randomName() {
        return "millrace-bench-" + UUID.randomUUID();
    }

    List<TopicPartitionInfo> partitions() {
        try {
            return AdminCommand.await(admin.describeTopics(List.of(name))
                            .topicNameValues()
                            .get(name))
                    .partitions();
        } catch (TimeoutException e) {
            requireBroker();
            throw e;
        }
    }

    /** Without any broker, there is no failover to wait for. */
    private void requireBroker() {
        brokers.connectionError().ifPresent(error -> {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "Cannot connect to " + brokers.addresses() + " any more: " + error
                            + ". Check that the brokers are running.");
        });
    }

    int replicas() {
        return RequestRetries.call(failoverTimeout, this::partitions)
                .getFirst()
                .replicas()
                .size();
    }

    /** Waits until each partition has a leader that responds. */
    Map<Integer, Long> endOffsets() {
        return RequestRetries.call(failoverTimeout, () -> {
            List<TopicPartition> asked = partitions().stream()
                    .map(each -> new TopicPartition(name, each.partition()))
                    .toList();
            return new OffsetReader(admin)
                    .list(asked, OffsetSpec.latest()).entrySet().stream()
                            .collect(Collectors.toMap(each -> each.getKey().partition(), Map.Entry::getValue));
        });
    }

    /** Empty for Apache Kafka, and if the user may not read it. */
    Optional<String> durability() {
        try {
            var config = RequestRetries.call(failoverTimeout, () -> new ResourceReader(admin).topicConfig(name));
            return Optional.ofNullable(config.get("durability")).map(ConfigEntry::value);
        } catch (AuthorizationException e) {
            return Optional.empty();
        }
    }

    /** The free bytes of the fullest log directory. Empty if the brokers do not tell this user. */
    OptionalLong freeBytes() {
        List<Integer> ids = AdminCommand.await(admin.describeCluster().nodes()).stream()
                .map(Node::id)
                .toList();
        try {
            return AdminCommand.await(admin.describeLogDirs(ids).allDescriptions()).values().stream()
                    .flatMap(directories -> directories.values().stream())
                    .flatMapToLong(directory -> directory.usableBytes().stream())
                    .min();
        } catch (AuthorizationException | UnsupportedVersionException e) {
            return OptionalLong.empty();
        }
    }

    /** Deletes the topic so that it cannot be restored. */
    void delete() {
        try {
            unlessGone(
                    () -> AdminCommand.await(admin.deleteTopics(List.of(name)).all()));
            unlessGone(() -> new DeletedTopicsClient(admin).freeAll(name));
        } catch (KafkaException | CliException e) {
            throw CliException.failed(
                    "Cannot delete the topic of the measurement. "
                            + CommandErrors.explain(e).getMessage() + " Delete it with: millrace topic delete --now "
                            + name,
                    e);
        }
    }

    /** An earlier attempt may have succeeded. */
    private void unlessGone(Runnable deletion) {
        RequestRetries.call(failoverTimeout, () -> {
            requireBroker();
            try {
                deletion.run();
                return true;
            } catch (UnknownTopicOrPartitionException | UnknownTopicIdException gone) {
                return false;
            }
        });
    }
}
