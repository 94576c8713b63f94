package io.millrace.find.scan;

import io.millrace.api.find.FindQuery;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.find.filter.FilterCache;
import io.millrace.find.match.RecordCriteria;
import io.millrace.find.scan.ScanCall.Reply;
import io.millrace.find.scan.ScanCall.Request;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.TaskShares;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Runs the steps of all searches on this leader. They share at most half of the processors, so that producers always find a free one. */
public final class ScanOperation implements Operation<Request, Reply> {
    private static final int THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8);
    private static final int HEAP_BYTES_PER_FILTER_BYTE = 10;

    private final ScanSources sources;
    private final Executor threads = new BlockingPool("find", THREADS);
    private final Executor lookups = new BlockingPool("find-time", THREADS);
    private final TaskShares shares = new TaskShares(THREADS);
    private final FilterCache filters =
            new FilterCache(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_FILTER_BYTE, System::nanoTime);

    /** At most one for each thread. Reading into the heap would copy each byte twice. */
    private final Queue<ByteBuffer> buffers = new ConcurrentLinkedQueue<>();

    public ScanOperation(ScanSources sources) {
        this.sources = sources;
    }

    @Override
    public OperationType<Request, Reply> type() {
        return ScanCall.TYPE;
    }

    @Override
    public Permission permission() {
        return SearchAdmission.READ_ON_SOME_TOPIC;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        if (request.spans().size() > ScanCall.SPANS_MAX || request.records().size() > FindQuery.LIMIT_MAX) {
            throw new InvalidRequestException("The request has too many partitions or records.");
        }
        request.spans().stream().map(OffsetSpan::topic).distinct().forEach(topic -> {
            context.requireOnTopic(AclOperation.READ, topic);
            requireSearchable(topic);
        });
    }

    public static void requireSearchable(String topic) {
        if (InternalTopics.isOfBrokersOrWorkers(topic)) {
            throw new InvalidRequestException(
                    "The internal topic " + topic + " cannot be searched. Read it with 'millrace consume'.");
        }
    }

    @Override
    public Place<Reply> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Reply> run(OperationContext context, Request request) throws IOException {
        ClientAccess user = context.access();
        var pace = new ScanPace(sources, user);
        return SearchAdmission.charged(user, memory -> {
            memory.use(ScanCall.REPLY_BYTES + ScanCall.CONTENT_COPIES * ScanStep.contentBytesMax(request));
            return CompletableFuture.supplyAsync(() -> scan(user, request, pace), shares.of(user, threads));
        });
    }

    private Reply scan(ClientAccess user, Request request, ScanPace pace) {
        ByteBuffer buffer =
                Objects.requireNonNullElseGet(buffers.poll(), () -> ByteBuffer.allocateDirect(ScanStep.READ_BYTES));
        try {
            var criteria = RecordCriteria.of(request.query(), sources.schemas(user));
            return new ScanStep(sources.replicas(), filters, lookups, request, criteria, pace, buffer).run();
        } finally {
            buffers.add(buffer);
        }
    }
}
