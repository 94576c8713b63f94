package io.millrace.queues.redrive;

import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.ListDeadLettersCall.Source;
import io.millrace.api.queues.RedriveCall;
import io.millrace.api.queues.RedriveCall.Request;
import io.millrace.api.queues.RedriveCounts;
import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ReadOnly;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.delivery.Redrive;
import io.millrace.queues.requests.ShareRequests;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Makes the records that dead letters name available to their share group again. Runs on the leader of the records' partition. */
public record RedriveOperation(ShareStateStore states, ShareRequests requests, LatestOffsets ends)
        implements Operation<Request, RedriveCounts> {
    @Override
    public OperationType<Request, RedriveCounts> type() {
        return RedriveCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnGroup(AclOperation.READ, request.group());
        context.requireOnTopic(AclOperation.READ, request.source().topic());
        if (!letterTopic(request).isEmpty()) {
            context.requireOnTopic(AclOperation.READ, letterTopic(request));
        }
    }

    private String letterTopic(Request request) {
        return requests.partitions().settings(request.group()).deadLetters().topic();
    }

    @Override
    public Place<RedriveCounts> place(OperationContext context, Request request) {
        return LedLog.leader(
                requests.image().get(),
                request.source().topic(),
                request.source().partition());
    }

    @Override
    public List<String> audited(Request request) {
        return request.dryRun() ? List.of() : List.of("group " + request.group());
    }

    @Override
    public CompletableFuture<RedriveCounts> run(OperationContext context, Request request) throws IOException {
        Source source = request.source();
        if (!exists(source)) {
            return CompletableFuture.completedFuture(
                    new RedriveCounts(0, 0, request.letters().size(), 0));
        }
        ReadOnly.group(requests.image().get(), request.group(), source.topic())
                .filter(_ -> !request.dryRun())
                .ifPresent(reason -> {
                    throw Errors.POLICY_VIOLATION.exception(reason);
                });
        LedLog log = LedLog.of(requests.replicas(), source.topic(), source.partition());
        var key = new SharePartitionKey(request.group(), log.partition().id().topicId(), source.partition());
        Set<Long> existing = log.existing(
                request.letters().stream().map(Letter::recordOffset).collect(Collectors.toCollection(TreeSet::new)));
        var redrive = new Redrive(
                letterTopicId(request), request.letterPartition(), request.letters(), existing, request.dryRun());
        requireWritten(request);
        ShareStateResult stored =
                states.submit(new ShareStateRequest.Summarize(key)).join();
        stored.error().maybeThrow();
        if (stored.state().startOffset() == ShareState.NO_OFFSET) {
            throw Errors.GROUP_ID_NOT_FOUND.exception(
                    "The group has no offset in this partition. Start a worker first.");
        }
        return requests.redrive(key, log.partition(), redrive).thenApply(counts -> {
            if (!request.dryRun() && counts.returned() > 0) {
                var _ = context.changed(
                        "group",
                        request.group(),
                        "dead letters redriven: " + counts.returned() + " to " + source.topic() + '-'
                                + source.partition());
            }
            return counts;
        });
    }

    /** A position behind the end of the dead-letter topic would make later redrives skip the letters up to it. */
    private void requireWritten(Request request) {
        var id = new TopicPartition(letterTopic(request), request.letterPartition());
        LatestOffsets.Latest end =
                Objects.requireNonNull(ends.of(List.of(id)).join().get(id));
        end.error().maybeThrow();
        if (request.letters().stream().anyMatch(letter -> letter.offset() >= end.offset())) {
            throw Errors.INVALID_REQUEST.exception("The request names a letter that " + id + " does not have.");
        }
    }

    private boolean exists(Source source) {
        return requests.image().get().topic(source.topic()).filter(source::isIn).isPresent();
    }

    private Uuid letterTopicId(Request request) {
        return requests.image()
                .get()
                .topic(letterTopic(request))
                .filter(topic -> topic.id().toString().equals(request.letterTopicId())
                        && topic.hasPartition(request.letterPartition()))
                .orElseThrow(() -> Errors.INVALID_REQUEST.exception("The group has another dead-letter topic now."))
                .id();
    }
}
