package io.millrace.insight.activity;

import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.VerifyCall.Request;
import io.millrace.api.report.VerifyCall.Target;
import io.millrace.api.report.VerifyRow;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.verify.RequestedCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Starts a check of records on all brokers. Repeating the request returns the progress of the same check. */
public record VerifyOperation(BrokerActivity local, Target target)
        implements Operation<Request, ActivityReport<VerifyRow>> {
    @Override
    public OperationType<Request, ActivityReport<VerifyRow>> type() {
        return target.type();
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public Place<ActivityReport<VerifyRow>> place(OperationContext context, Request request) {
        return new Place.AllBrokers<>((parts, missing) ->
                ActivityReport.of(parts.stream().flatMap(part -> part.rows().stream()), missing, false));
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<ActivityReport<VerifyRow>> run(OperationContext context, Request request) {
        var depth = target == Target.READ_OBJECTS ? RemoteLogCheck.Depth.RECORDS : RemoteLogCheck.Depth.INDEXES;
        Stream<VerifyRow> rows = target == Target.LOGS
                ? Stream.of(local.damage().verify(request))
                : local.tiering().sources().stream()
                        .map(store ->
                                store.objects().verify(request.id(), request.topic(), request.bytesPerSecond(), depth))
                        .map(progress -> ofObjects(local.brokerId(), progress));
        return CompletableFuture.completedFuture(ActivityReport.of(rows, List.of(), false));
    }

    private static VerifyRow ofObjects(int broker, RequestedCheck.Progress progress) {
        return new VerifyRow(
                broker,
                progress.steps(),
                progress.finishedSteps(),
                progress.bytes(),
                progress.faults(),
                progress.repaired(),
                progress.failure(),
                0,
                List.of());
    }
}
