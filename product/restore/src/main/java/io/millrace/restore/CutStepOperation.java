package io.millrace.restore;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.InternalTopics;
import io.millrace.protocol.operation.OperationType;
import io.millrace.system.BlockingPool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Runs one step of a {@link TakeCutOperation} for the broker that directs it. The last one returns the result, and uploads nothing. */
public final class CutStepOperation implements Operation<PointRequest, PointReport> {
    static final OperationType<PointRequest, PointReport> TYPE =
            new OperationType<>("CutStep", PointStepOperation.TYPE.request(), PointStepOperation.TYPE.response());

    private static final int CUTS_MAX = 8;

    private final PointSources sources;
    private final Executor threads = new BlockingPool("cut-steps", CUTS_MAX);

    /** By their numbers, the oldest first. Guarded by this object. */
    private final SequencedMap<Long, LocalPoint> cuts = new LinkedHashMap<>();

    public CutStepOperation(PointSources sources) {
        this.sources = sources;
    }

    @Override
    public OperationType<PointRequest, PointReport> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public List<String> audited(PointRequest request) {
        return List.of();
    }

    @Override
    public CompletableFuture<PointReport> run(OperationContext context, PointRequest request) {
        return handle(request);
    }

    synchronized CompletableFuture<PointReport> handle(PointRequest request) {
        if (request.step() == PointRequest.Step.PREPARE) {
            cuts.put(request.number(), new LocalPoint(sources, request, (_, topic) -> !InternalTopics.contains(topic)));
            if (cuts.size() > CUTS_MAX) {
                cuts.pollFirstEntry().getValue().cancel();
            }
        }
        boolean isLast = request.step() == PointRequest.Step.UPLOAD;
        LocalPoint cut = isLast ? cuts.remove(request.number()) : cuts.get(request.number());
        if (cut == null) {
            return CompletableFuture.failedFuture(new InvalidRequestException(
                    "The broker has restarted during the cut, or too many cuts have begun"));
        }
        return CompletableFuture.supplyAsync(() -> isLast ? cut.ends() : cut.run(request.step()), threads);
    }
}
