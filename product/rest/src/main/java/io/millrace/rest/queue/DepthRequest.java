package io.millrace.rest.queue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.queues.DeadLetterReport;
import io.millrace.api.queues.ShareCounts;
import io.millrace.api.queues.ShareWaits;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ReportCall;
import io.millrace.broker.api.Await;
import io.millrace.http.HttpAnswer;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.ResourceType;

/** Counts the jobs of a queue in one topic, for autoscalers. It fails if a partition cannot be counted, because a low number would stop workers. Blocks. */
record DepthRequest(RestCall call, String group, String topic) {
    static CompletableFuture<HttpAnswer> start(RestCall call) {
        String topic = call.query()
                .text("topic")
                .orElseThrow(() -> new RestException(400, "Name the topic with the jobs: depth?topic=NAME"));
        var request = new DepthRequest(call, call.http().parameter("group"), topic);
        call.requests().require(AclOperation.DESCRIBE, ResourceType.GROUP, request.group());
        call.requests().require(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
        return call.blocking(request::answer);
    }

    private HttpAnswer answer() throws IOException {
        call.requests().requireRequestQuota();
        TopicImage image = call.image().topic(topic).orElseThrow(() -> RestCall.unknownTopic(topic));
        OperationClient operations = call.requests().operations();
        List<LagRow> started = startedPartitions(operations);
        List<TopicPartition> ids = started.stream()
                .map(row -> new TopicPartition(topic, row.partition()))
                .toList();
        ShareCounts counts = operations.call(ShareCounts.TYPE, new ShareCounts.Request(group, ids));
        if (!counts.byPartition().keySet().containsAll(ids)) {
            throw unknown();
        }

        long unfinished = started.stream().mapToLong(LagRow::lag).sum() + notStarted(image, Set.copyOf(ids));
        long locked = Math.min(
                unfinished,
                counts.byPartition().values().stream()
                        .mapToLong(ShareCounts.Counts::locked)
                        .sum());
        long notDue = counts.waitsByPartition().values().stream()
                .mapToLong(ShareWaits::total)
                .sum();
        long givenUp = counts.byPartition().values().stream()
                .mapToLong(ShareCounts.Counts::givenUp)
                .sum();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("unfinished", unfinished)
                .put("locked", locked)
                .put("ready", Math.max(0, unfinished - locked - notDue - givenUp));
        DeadLetterReport.of(operations, group)
                .filter(DeadLetterReport.Row::isComplete)
                .ifPresent(letters -> json.put("deadLetters", letters.count()));
        return HttpAnswer.json(200, json.toString());
    }

    /** Unlike the offsets alone, the report leaves out deleted records, and the transaction marker after the last job. */
    private List<LagRow> startedPartitions(OperationClient operations) {
        ActivityReport<LagRow> report = ReportCall.read(operations, Subject.LAG, group, LagRow.class);
        List<LagRow> rows =
                report.rows().stream().filter(row -> row.group().equals(group)).toList();
        if (rows.stream().anyMatch(row -> !row.type().equals("share"))) {
            throw new RestException(
                    409, "Group " + group + " is not a share group. 'millrace group lag' shows its lag");
        }
        List<LagRow> started = rows.stream()
                .filter(row -> row.topic().equals(topic) && !row.uncommitted())
                .toList();
        if (report.truncated()
                || (rows.isEmpty() && !report.missingBrokers().isEmpty())
                || started.stream().anyMatch(row -> row.lag() < 0 || row.endOffset() < 0)) {
            throw unknown();
        }
        return started;
    }

    /** Counts the records that the first worker of a partition will get. */
    private long notStarted(TopicImage image, Set<TopicPartition> started) throws IOException {
        Map<Integer, List<TopicPartition>> byLeader = IntStream.range(
                        0, image.partitions().size())
                .mapToObj(index -> new TopicPartition(topic, index))
                .filter(id -> !started.contains(id))
                .collect(Collectors.groupingBy(
                        id -> image.partitions().get(id.partition()).leader()));
        long count = 0;
        for (var led : byLeader.entrySet()) {
            Map<TopicPartition, Long> starts = offsets(led.getKey(), led.getValue(), startTimestamp());
            Map<TopicPartition, Long> ends = offsets(led.getKey(), led.getValue(), ListOffsetsRequest.LATEST_TIMESTAMP);
            count += starts.entrySet().stream()
                    .filter(start -> start.getValue() >= 0)
                    .mapToLong(start -> Math.max(0, ends.getOrDefault(start.getKey(), 0L) - start.getValue()))
                    .sum();
        }
        return count;
    }

    private long startTimestamp() {
        String reset = call.image()
                .configs(new ConfigResource(ConfigResource.Type.GROUP, group))
                .getOrDefault("share.auto.offset.reset", "earliest")
                .toLowerCase(Locale.ROOT);
        return ShareGroupSettings.startTimestamp(reset, System.currentTimeMillis());
    }

    private Map<TopicPartition, Long> offsets(int leader, List<TopicPartition> partitions, long timestamp)
            throws IOException {
        if (leader == PartitionImage.NO_LEADER) {
            throw unknown();
        }
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Await.response(new LeaderClient(call.requests(), leader).listOffsets(partitions, timestamp))
                .forEach((id, found) -> {
                    if (found.errorCode() == Errors.NONE.code()) {
                        offsets.put(id, found.offset());
                    }
                });
        if (offsets.size() < partitions.size()) {
            throw unknown();
        }
        return offsets;
    }

    private RestException unknown() {
        return new RestException(
                503,
                "Cannot count the jobs in all partitions of " + topic
                        + ": a leader or coordinator does not answer. If that lasts, see 'millrace doctor'");
    }
}
