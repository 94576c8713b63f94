package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsMemberMetadata.UserEndpoint;
import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import io.millrace.coordinator.group.record.StreamsTopology.Subtopology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;

/** Tells members which endpoint answers interactive queries for which partitions. */
final class UserEndpoints {
    private UserEndpoints() {}

    static List<EndpointToPartitions> of(StreamsGroupUpdate update) {
        Map<String, Subtopology> subtopologies =
                Objects.requireNonNull(update.group().topology()).subtopologies().stream()
                        .collect(Collectors.toMap(Subtopology::id, Function.identity()));
        List<EndpointToPartitions> endpoints = new ArrayList<>();
        for (StreamsMember member : update.group().members().values()) {
            UserEndpoint endpoint = member.metadata().userEndpoint();
            if (endpoint != null) {
                StreamsTasks tasks = member.assignment().assigned();
                Set<StreamsTask> copies = new HashSet<>(tasks.standby());
                copies.addAll(tasks.warmup());
                endpoints.add(new EndpointToPartitions()
                        .setUserEndpoint(new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()))
                        .setActivePartitions(partitions(update, subtopologies, tasks.active()))
                        .setStandbyPartitions(partitions(update, subtopologies, copies)));
            }
        }
        return endpoints;
    }

    private static List<TopicPartition> partitions(
            StreamsGroupUpdate update, Map<String, Subtopology> subtopologies, Collection<StreamsTask> tasks) {
        Map<String, Set<Integer>> byTopic = new TreeMap<>();
        for (StreamsTask task : tasks) {
            Subtopology subtopology = subtopologies.get(task.subtopology());
            if (subtopology != null) {
                subtopology
                        .inputs()
                        .filter(topic -> task.partition() < update.partitions(topic))
                        .forEach(topic -> byTopic.computeIfAbsent(topic, _ -> new TreeSet<>())
                                .add(task.partition()));
            }
        }
        return byTopic.entrySet().stream()
                .map(entry ->
                        new TopicPartition().setTopic(entry.getKey()).setPartitions(List.copyOf(entry.getValue())))
                .toList();
    }
}
