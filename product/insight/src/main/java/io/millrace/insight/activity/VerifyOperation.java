package io.millrace.insight.activity;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.remote.log.RemoteLogCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Starts a check of records on all brokers. Repeating the request returns the progress of the same check. */
public record VerifyOperation(BrokerActivity local, Target target)
        implements Operation<VerifyOperation.Request, ActivityReport<VerifyRow>> {
    public enum Target {
        LOGS("VerifyLogs"),
        /** The object store. The logs of a row are steps, its ranges bad objects, and its indexes rewritten ones. */
        READ_OBJECTS("VerifyObjects"),
        /** As {@link #READ_OBJECTS}, without downloading records. */
        FIND_OBJECTS("FindObjects");

        private final String operation;

        Target(String operation) {
            this.operation = operation;
        }

        public OperationType<Request, ActivityReport<VerifyRow>> type() {
            return OperationType.json(operation, Request.class, bytes -> ActivityReport.decode(VerifyRow.class, bytes));
        }
    }

    /**
     * @param id chosen by the client
     * @param topic empty for all topics
     */
    public record Request(long id, long bytesPerSecond, String topic) {
        public Request {
            if (id < 0 || bytesPerSecond < 1) {
                throw new IllegalArgumentException("A check needs an id from 0 on, and a positive rate.");
            }
        }
    }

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
                        .map(progress -> VerifyRow.ofObjects(local.brokerId(), progress));
        return CompletableFuture.completedFuture(ActivityReport.of(rows, List.of(), false));
    }
}
