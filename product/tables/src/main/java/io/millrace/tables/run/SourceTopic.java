package io.millrace.tables.run;

import io.millrace.api.table.TableList;
import io.millrace.client.AdminResponses;
import io.millrace.client.ClusterAdmin;
import io.millrace.formats.TimeRange;
import io.millrace.sql.FetchedRanges;
import io.millrace.sql.RecordSource;
import io.millrace.sql.continuous.ContinuousClients;
import io.millrace.tables.TableException;
import io.millrace.tables.commit.SourceBrokers;
import io.millrace.tables.commit.StartRules;
import io.millrace.tables.commit.TableProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Asks the cluster about the topic of a table. */
record SourceTopic(ContinuousClients clients, TableSpec spec) {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /** @param nowMs a time that this machine and the cluster have both reached */
    record State(
            String clusterId,
            String topicId,
            List<TopicPartition> partitions,
            boolean isCompacted,
            long nowMs,
            SourceBrokers brokers) {}

    /** @throws TableException if the topic is missing, or needs the user's consent */
    State describe() {
        TableList answer = ClusterAdmin.operations(clients.admin())
                .call(TableList.TYPE, new TableList.Request(spec.name(), spec.topic()));
        TopicDescription topic;
        try {
            topic = AdminResponses.await(clients.admin()
                    .describeTopics(List.of(spec.topic()))
                    .topicNameValues()
                    .get(spec.topic()));
        } catch (UnknownTopicOrPartitionException deleted) {
            throw TableException.stopped("The topic '" + spec.topic()
                    + "' does not exist. If it was deleted by mistake, run: millrace topic undelete " + spec.topic());
        }
        if (answer.isCompacted() && !spec.consent().history()) {
            throw TableException.stopped("The topic '" + spec.topic()
                    + "' is compacted, but a table only appends: it would have old values and"
                    + " deleted keys too. To get that history of changes, add --history.");
        }
        return new State(
                AdminResponses.await(clients.admin().describeCluster().clusterId()),
                topic.topicId().toString(),
                topic.partitions().stream()
                        .map(each -> new TopicPartition(spec.topic(), each.partition()))
                        .toList(),
                answer.isCompacted(),
                Math.min(answer.nowMs(), System.currentTimeMillis()),
                brokers());
    }

    /** Leaves out brokers that are down, as long as one answers. */
    private SourceBrokers brokers() {
        Map<String, String> places = new HashMap<>();
        RetriableException failure = null;
        for (Node node : AdminResponses.await(clients.admin().describeCluster().nodes())) {
            try {
                String place = ((ClusterAdmin) clients.admin())
                        .at(node)
                        .call(TableList.TYPE, new TableList.Request(spec.name(), spec.topic()))
                        .brokerPlace();
                if (!place.isEmpty()) {
                    places.put(node.idString(), place);
                }
            } catch (RetriableException e) {
                failure = e;
            }
        }
        if (places.isEmpty() && failure != null) {
            throw failure;
        }
        return new SourceBrokers(places);
    }

    /**
     * Reads the ranges of the partitions, and their last records before the table's next offsets. The table may have passed aborted records
     * behind its last one, and after a failover those offsets can have other records.
     */
    StartRules rules(State topic, TableProgress table) {
        Map<TopicPartition, Long> starts = clients.consumer().beginningOffsets(topic.partitions());
        Map<TopicPartition, Long> ends = clients.consumer().endOffsets(topic.partitions());
        Map<TopicPartition, Long> firsts = new HashMap<>();
        Map<TopicPartition, Long> limits = new HashMap<>();
        starts.forEach((partition, start) -> {
            TableProgress.Mark mark = table.marks().getOrDefault(partition.partition(), TableProgress.Mark.at(0));
            long first = Math.max(start, mark.last());
            long limit = Math.min(mark.next(), ends.getOrDefault(partition, 0L));
            if (first < limit) {
                firsts.put(partition, first);
                limits.put(partition, limit);
            }
        });
        Map<Integer, TableProgress.Mark> found = new HashMap<>();
        var ranges = new FetchedRanges(firsts, limits, TimeRange.ALL, clients::reader, READ_TIMEOUT, () -> {});
        try (RecordSource.Cursor records = ranges.open()) {
            for (var entry = records.next(); entry != null; entry = records.next()) {
                found.put(entry.partition(), TableProgress.Mark.after(entry));
            }
        }
        return new StartRules(
                spec.topic(),
                topic.clusterId(),
                topic.topicId(),
                topic.isCompacted(),
                byIndex(starts),
                byIndex(ends),
                found);
    }

    private static Map<Integer, Long> byIndex(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .collect(Collectors.toMap(each -> each.getKey().partition(), Map.Entry::getValue));
    }
}
