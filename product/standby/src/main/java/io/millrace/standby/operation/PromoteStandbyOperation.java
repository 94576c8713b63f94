package io.millrace.standby.operation;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Begins a promotion. The director carries it out, also after a restart. */
public record PromoteStandbyOperation(MetadataLog metadata) implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return PromoteStandbyCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.isForced() ? "forced promotion" : "planned promotion");
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        StandbyLink link =
                StandbyMarks.link(image).orElseThrow(() -> new InvalidRequestException("This cluster is no standby"));
        if (!link.copies()) {
            return CompletableFuture.completedFuture(new Empty());
        }
        MetadataCommand change = request.isForced()
                ? stop(image, link, StandbyLink.Phase.FORCED)
                : new MetadataCommand.ChangeStandby(
                        Optional.of(link), Optional.of(link.in(StandbyLink.Phase.SWITCHING)), List.of());
        return context.submit(change)
                .thenApply(_ -> context.changed("cluster", "", audited(request).getFirst() + " began"));
    }

    /** Returns the command that ends the copy of all topics. They stay read-only. */
    public static MetadataCommand stop(ClusterImage image, StandbyLink link, StandbyLink.Phase next) {
        List<MetadataCommand.MarkChange> changes = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            CopyMark mark = StandbyMarks.of(image, topic.name());
            if (mark.role() == CopyMark.Role.COPY) {
                changes.add(new MetadataCommand.MarkChange(topic.id(), mark, mark.as(CopyMark.Role.STOPPED)));
            }
        }
        return new MetadataCommand.ChangeStandby(Optional.of(link), Optional.of(link.in(next)), changes);
    }
}
