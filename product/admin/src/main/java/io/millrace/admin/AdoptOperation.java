package io.millrace.admin;

import io.millrace.api.admin.AdoptCall;
import io.millrace.api.admin.AdoptCall.Request;
import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ReportCall;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.broker.api.Await;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion.TransactionOutcome;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.AdoptTopic;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RecordTransactionOutcome;
import io.millrace.metadata.MetadataCommand.RecordUnknownTopics;
import io.millrace.metadata.MetadataCommand.UnknownTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.RemovedRecordsId;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.replication.Replicas;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the unknown logs of all brokers a topic again. */
public record AdoptOperation(MetadataLog metadata, TopicDefaults defaults) implements Operation<Request, Empty> {
    private static final Logger LOG = LoggerFactory.getLogger(AdoptOperation.class);

    @Override
    public OperationType<Request, Empty> type() {
        return AdoptCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("topic id " + request.topicId());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) throws IOException {
        if (request.partitions() < 0) {
            throw new InvalidRequestException("The number of partitions cannot be " + request.partitions() + '.');
        }
        String topicId = FreeTopicOperation.parseId(request.topicId()).toString();
        ActivityReport<UnknownLogRow> report =
                ReportCall.read(context, ActivityQuery.Subject.UNKNOWN, topicId, UnknownLogRow.class);
        if (report.truncated()) {
            throw new PolicyViolationException(
                    "The topic has more logs than a report can list, so it cannot be adopted.");
        }
        if (!request.force() && !report.missingBrokers().isEmpty()) {
            throw new PolicyViolationException(
                    "The brokers " + report.missingBrokers()
                            + " do not answer, and may have more records of the topic. Start them and try again, or add --force.");
        }
        if (report.rows().isEmpty()) {
            throw notFound(topicId);
        }
        AdoptTopic command = new AdoptionPlan(Await.response(metadata.latest()), defaults)
                .command(report.rows(), request.newName(), request.partitions());
        return abortOpenTransactions(context, command.topic())
                .thenCompose(_ -> context.submit(command))
                .thenApply(_ -> context.changed("topic", command.topic().name(), "adopted"));
    }

    /**
     * No coordinator knows the log with the records that a truncation has removed. A transaction that is open there would hide all later
     * records from consumers with read_committed. The fixed time lets a repetition find its record, and no coordinator adds an outcome to it.
     */
    private static CompletableFuture<Void> abortOpenTransactions(OperationContext context, CreateTopic topic) {
        if (!RemovedRecordsId.matches(topic.id())) {
            return CompletableFuture.completedFuture(null);
        }
        return context.submit(new RecordUnknownTopics(List.of(new UnknownTopic(topic.id(), topic.name())), 0))
                .thenCompose(_ ->
                        context.submit(new RecordTransactionOutcome(topic.id(), 0, TransactionOutcome.ABORT_OTHERS)));
    }

    /**
     * Adopts the internal topics of a single broker. To be called before it serves clients, because their first requests would create
     * empty ones of the same names. In alphabetical order, the offsets topic exists before a transaction can send it a marker.
     */
    public static void adoptInternalTopics(OperationClient broker, ClusterImage image, Replicas replicas) {
        if (replicas.unknownLogs().count() == 0 || image.brokers().size() > 1) {
            return;
        }
        Map<String, Set<String>> idsByName =
                ReportCall.read(broker, ActivityQuery.Subject.UNKNOWN, "", UnknownLogRow.class).rows().stream()
                        .filter(row -> InternalTopics.isReserved(row.topic())
                                && image.topic(row.topic()).isEmpty())
                        .collect(Collectors.groupingBy(
                                UnknownLogRow::topic,
                                TreeMap::new,
                                Collectors.mapping(UnknownLogRow::topicId, Collectors.toSet())));
        idsByName.values().removeIf(ids -> ids.size() > 1);
        idsByName.forEach((topic, ids) -> {
            try {
                broker.call(AdoptCall.TYPE, new Request(ids.iterator().next(), "", 0, false));
                LOG.info("Adopted the unknown logs of {}", topic);
            } catch (ApiException e) {
                LOG.warn("Cannot adopt the unknown logs of {}: {}", topic, e.getMessage());
            }
        });
    }

    static ApiException notFound(String topicId) {
        return new ResourceNotFoundException(
                "No unknown log has the topic id " + topicId + ". See 'millrace topic unknown'.");
    }
}
