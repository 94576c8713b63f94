package io.millrace.rest.queue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.util.concurrent.RateLimiter;
import io.millrace.api.queues.SettleRecordsCall;
import io.millrace.api.queues.SettleRecordsCall.Settlement;
import io.millrace.broker.api.Await;
import io.millrace.broker.api.Futures;
import io.millrace.http.HttpAnswer;
import io.millrace.metadata.ReadOnly;
import io.millrace.network.user.ThrottledException;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.PollSteps;
import io.millrace.rest.poll.RecordArray;
import io.millrace.rest.poll.RecordPrinter;
import io.millrace.rest.poll.RecordWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one request for jobs. It locks nothing while it waits, and gives back what it has locked for a client that is gone. */
final class ReceiveRequest implements PollSteps.Task {
    static final int LIMIT_MAX = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ReceiveRequest.class);
    private static final RateLimiter WARNINGS = RateLimiter.create(0.1);

    /** Once it has records, whose locks run out, it waits only this long for those of a further leader. */
    private static final long FURTHER_LEADER_MS = 1_000;

    private final RestCall call;
    private final QueueMemberships memberships;
    private final String group;
    private final String topic;
    private final long waitMs;
    private final RecordArray records;
    private final ReceivedJobs jobs;
    private final List<Runnable> ifUnsent = new ArrayList<>();
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    private final PollSteps steps;
    private int lockMs;
    private boolean foundGaps;

    ReceiveRequest(RestCall call, PollSteps.Pool pool, QueueMemberships memberships) {
        this.call = call;
        this.memberships = memberships;
        this.group = call.http().parameter("group");
        this.topic = call.query()
                .text("topic")
                .orElseThrow(() -> new RestException(400, "Name the topic with the jobs: receive?topic=NAME"));
        this.waitMs = PollSteps.waitMs(call.query());
        var printer = new RecordPrinter(topic, call);
        this.records = new RecordArray(
                call.query().number("limit", 1, LIMIT_MAX).orElse(1L).intValue(),
                call.http().memory());
        this.jobs = new ReceivedJobs(
                records, printer, call.sources().settings().attempts().of(call.image(), group));
        this.steps = new PollSteps(call, pool, this);
    }

    CompletableFuture<HttpAnswer> start() {
        steps.next();
        return answer;
    }

    @Override
    public void step(List<Integer> ready) throws IOException {
        call.requests().require(AclOperation.READ, ResourceType.GROUP, group);
        var queue = new QueueTopic(call.requests(), group, PollSteps.readableTopic(call, topic, _ -> true));
        foundGaps = false;
        ifUnsent.clear();
        Optional<RestException> problem = memberships.renew(queue).or(() -> fetch(queue, ready));
        long leftMs = waitMs - steps.elapsedMs();
        if (steps.isAbandoned()) {
            throw PollSteps.abandonment();
        } else if (records.isEmpty() && problem.isPresent()) {
            if (problem.get().status() != 503 || steps.elapsedMs() >= Math.max(waitMs, PollSteps.PATIENCE_MS)) {
                throw problem.get();
            }
            steps.nextAfter(steps.backOffMs(), null);
        } else if (records.isEmpty() && foundGaps && leftMs > -PollSteps.PATIENCE_MS) {
            steps.next();
        } else if (records.isEmpty() && leftMs > 0) {
            steps.nextAfter(
                    Math.min(leftMs, QueueMemberships.HEARTBEAT_MS), new RecordWaiter(queue.topic(), group, _ -> 0));
        } else {
            answer.complete(records.answer(JsonNodeFactory.instance.objectNode().put("lockMs", lockMs))
                    .orIfBusy(refusal -> {
                        ifUnsent.forEach(Runnable::run);
                        return HttpAnswer.refusal(refusal);
                    }));
        }
    }

    /** Asks the leaders until the response is full. Returns the reason if a partition could not be read. */
    private Optional<RestException> fetch(QueueTopic queue, List<Integer> ready) {
        Optional<IOException> problem = Optional.empty();
        for (List<Integer> partitions : queue.byLeader(ready)) {
            try {
                if (jobs.room() > 0 && !steps.isAbandoned()) {
                    fetchFromLeader(queue, partitions);
                }
            } catch (IOException e) {
                problem = Optional.of(e);
            } catch (UncheckedIOException e) {
                problem = Optional.of(RecordPrinter.retriable(e));
            }
        }
        return problem.map(e -> e instanceof ThrottledException
                ? RestException.of(e)
                : new RestException(
                        503,
                        "Cannot receive from all partitions of " + topic + ": " + e.getMessage()
                                + ". If that lasts, see 'millrace doctor'"));
    }

    private void fetchFromLeader(QueueTopic queue, List<Integer> partitions) throws IOException {
        int leader = queue.leader(partitions.getFirst());
        steps.requireResponsive(leader);
        call.requests().requireByteQuota(ApiKeys.SHARE_FETCH, leader);
        Uuid delivery = Uuid.randomUuid();
        var fetch = queue.fetch(partitions, delivery, jobs.room());
        var locks = fetch.thenApply(response -> QueueTopic.partitions(response).stream()
                .map(data -> new LockedRecords(queue.topic().id(), delivery, data))
                .toList());
        try {
            List<LockedRecords> locked = records.isEmpty()
                    ? steps.await(leader, locks)
                    : Await.response(locks.copy().orTimeout(FURTHER_LEADER_MS, TimeUnit.MILLISECONDS));
            ShareFetchResponseData response = fetch.join();
            List<PartitionData> fetched = QueueTopic.partitions(response);
            ifUnsent.add(() -> {
                var _ = settle(
                        leader, locked.stream().flatMap(LockedRecords::unsent).toList(), "");
            });
            lockMs = Math.max(lockMs, response.acquisitionLockTimeoutMs());
            for (int i = 0; i < locked.size(); i++) {
                locked.get(i).addTo(jobs, fetched.get(i));
                foundGaps |= locked.get(i).leftOut().findAny().isPresent();
            }
            Errors error = QueueTopic.error(response);
            if (error == Errors.OFFSET_NOT_AVAILABLE) {
                throw new IOException("its jobs are still being downloaded from tiered storage");
            } else if (error != Errors.NONE) {
                throw new IOException(ReadOnly.group(call.image(), queue.group(), topic)
                        .map(_ -> "this cluster is no longer the primary, and the new one delivers the jobs")
                        .orElse("broker " + leader + " answers " + error));
            }
        } finally { // also for a response that comes too late
            boolean isAnswered = locks.state() == Future.State.SUCCESS;
            var settled = locks.thenCompose(locked -> Futures.allOf(
                    locked.stream().map(each -> settleLeftOut(leader, each)).toList()));
            if (isAnswered) { // otherwise the worker's next request could miss the records that are given back
                settled.completeOnTimeout(null, FURTHER_LEADER_MS, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
    }

    private CompletableFuture<Void> settleLeftOut(int leader, LockedRecords locked) {
        if (!locked.problem().isEmpty() && WARNINGS.tryAcquire()) {
            LOG.warn(
                    "A job of group {} in topic {} has used an attempt without reaching a worker: {}",
                    group,
                    topic,
                    locked.problem());
        }
        return settle(leader, locked.leftOut().toList(), locked.problem());
    }

    /** The future does not fail. */
    private CompletableFuture<Void> settle(int leader, List<Settlement> settlements, String reason) {
        if (settlements.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return call.requests()
                .call(SettleRecordsCall.TYPE, new SettleRecordsCall.Request(leader, group, settlements, reason))
                .handle((_, failure) -> {
                    if (failure != null) {
                        LOG.debug("Cannot give back records of the group {}. Their locks will expire", group, failure);
                    }
                    return null;
                });
    }

    @Override
    public void fail(RestException failure) {
        ifUnsent.forEach(Runnable::run);
        answer.completeExceptionally(failure);
    }
}
