package io.millrace.standby.operation;

import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Makes this cluster a standby, or replaces the settings of its link. */
public record CreateStandbyOperation(MetadataLog metadata) implements Operation<CreateStandbyOperation.Request, Empty> {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("CreateStandby", Request.class, Empty.class);

    /** @param heldTopicIds topics that take no more records from now on, because their copies are about to be promoted */
    public record Request(StandbyLink link, List<String> heldTopicIds) {}

    @Override
    public OperationType<Request, Empty> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.STANDBY;
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.link().toString());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        StandbyLink link = request.link().in(StandbyLink.Phase.FOLLOWING);
        LinkSettings.check(link.primary());
        LinkSettings.check(link.own());
        ClusterImage image = CommandResults.latestImage(metadata).join();
        Optional<StandbyLink> present = StandbyMarks.link(image);
        requirePossible(image, present, link);
        List<MetadataCommand.MarkChange> held = request.heldTopicIds().stream()
                .flatMap(id -> image.topic(Uuid.fromString(id)).stream())
                .filter(topic -> !InternalTopics.contains(topic)
                        && !StandbyMarks.of(image, topic.name()).isReadOnly())
                .map(topic -> {
                    CopyMark mark = StandbyMarks.of(image, topic.name());
                    return new MetadataCommand.MarkChange(topic.id(), mark, mark.as(CopyMark.Role.HELD));
                })
                .toList();
        return context.submit(new MetadataCommand.ChangeStandby(present, Optional.of(link), held))
                .thenApply(_ -> context.changed("cluster", "", "became the standby of " + link.primaryAddress()));
    }

    private static void requirePossible(ClusterImage image, Optional<StandbyLink> present, StandbyLink link) {
        if (link.primaryId().equals(image.clusterId().toString())) {
            throw new InvalidRequestException(
                    "A cluster cannot be its own standby. Give the address of the other one with --from");
        }
        if (link.keepMs() < 0) {
            throw new InvalidRequestException("The time for which lost records are kept must not be negative");
        }
        if (present.filter(old -> !old.primaryId().equals(link.primaryId())).isPresent()) {
            throw new PolicyViolationException("This cluster is the " + present.orElseThrow()
                    + ", and the given primary is another cluster. End that with 'millrace standby promote'");
        }
        if (present.filter(old -> !old.copies()).isPresent()) {
            throw new PolicyViolationException("This cluster is being promoted. See 'millrace standby status'");
        }
    }
}
