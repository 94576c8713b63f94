package io.millrace.standby.operation;

import io.millrace.standby.link.LinkSettings;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.CreateStandbyCall.Request;
import io.millrace.api.standby.CreateStandbyCall.Setting;
import io.millrace.api.standby.CreateStandbyCall.Settings;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Makes this cluster a standby, or replaces the settings of its link. */
public record CreateStandbyOperation(MetadataLog metadata) implements Operation<Request, CreateStandbyCall.Settings> {
    @Override
    public OperationType<Request, Settings> type() {
        return CreateStandbyCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.link().toString());
    }

    @Override
    public CompletableFuture<Settings> run(OperationContext context, Request request) {
        LinkSettings.check(request.link().primary());
        LinkSettings.check(request.link().own());
        ClusterImage image = CommandResults.latestImage(metadata).join();
        Optional<StandbyLink> present = StandbyMarks.link(image);
        StandbyLink link = complete(request, present.orElse(request.link()));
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
        CopyProgress stored = StandbyMarks.progress(image, link.primaryId());
        boolean isFirst = present.isEmpty() && !link.rewinds();
        CopyProgress progress =
                (isFirst ? stored.completeAt(metadata.clock().millis()) : stored).withMetadata(0, 0, stored.digests());
        return context.submit(StandbyMarks.store(progress))
                .thenCompose(_ -> context.submit(new MetadataCommand.ChangeStandby(present, Optional.of(link), held)))
                .thenApply(_ -> context.changed("cluster", "", "became the standby of " + link.primaryAddress()))
                .thenApply(_ -> new Settings(link.included(), link.excluded(), link.keepMs()));
    }

    private static StandbyLink complete(Request request, StandbyLink present) {
        StandbyLink given = request.link();
        Function<Setting, StandbyLink> source = setting -> request.omitted().contains(setting) ? present : given;
        return new StandbyLink(
                given.primaryId(),
                given.primary(),
                given.own(),
                source.apply(Setting.INCLUDED).included(),
                source.apply(Setting.EXCLUDED).excluded(),
                source.apply(Setting.KEEP).keepMs(),
                given.rewinds(),
                StandbyLink.Phase.FOLLOWING);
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
