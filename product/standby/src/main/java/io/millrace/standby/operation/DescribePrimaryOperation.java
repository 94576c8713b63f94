package io.millrace.standby.operation;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Credential;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Request;
import io.millrace.api.standby.DescribePrimaryCall.Source;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;

/** Tells a standby what Kafka's protocol does not: promotions, leader epochs, and the hashes of passwords. */
public record DescribePrimaryOperation(MetadataLog metadata)
        implements Operation<Request, DescribePrimaryCall.Primary> {
    @Override
    public OperationType<Request, Primary> type() {
        return DescribePrimaryCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Primary> run(OperationContext context, Request request) {
        return CompletableFuture.completedFuture(
                describe(metadata.latest().copy().orTimeout(5, TimeUnit.SECONDS).join(), request));
    }

    private static Primary describe(ClusterImage image, Request request) {
        return new Primary(
                image.clusterId().toString(),
                StandbyMarks.link(image).map(StandbyLink::primaryId).orElse(""),
                image.topics().values().stream()
                        .filter(topic -> !InternalTopics.contains(topic))
                        .collect(Collectors.toMap(
                                TopicImage::name,
                                topic -> source(
                                        topic,
                                        request.withDetails() ? StandbyMarks.of(image, topic.name()) : CopyMark.NONE))),
                request.withDetails() ? credentials(image) : List.of(),
                CountCopyOperation.count(image, request.standbyId()),
                request.withDetails() ? settings(image) : 0,
                request.withProgress()
                        ? Optional.of(StandbyMarks.progress(image, request.standbyId()))
                        : Optional.empty());
    }

    private static long settings(ClusterImage image) {
        return image.configs().entrySet().stream()
                .flatMap(owner -> owner.getValue().entrySet().stream()
                        .map(each -> owner.getKey().name() + ' ' + each))
                .mapToLong(String::hashCode)
                .sum();
    }

    private static Source source(TopicImage topic, CopyMark mark) {
        boolean isPromoted = !mark.isCopy() && mark.rewind().isPromotion();
        return new Source(
                topic.id().toString(),
                topic.partitions().size(),
                leaderEpoch(topic),
                isPromoted ? mark.sourceId() : "",
                isPromoted ? mark.rewind().offsets() : List.of());
    }

    /** Returns the highest of its partitions. */
    public static int leaderEpoch(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(PartitionImage::leaderEpoch)
                .max()
                .orElse(0);
    }

    public static List<Credential> credentials(ClusterImage image) {
        Base64.Encoder base64 = Base64.getEncoder();
        List<Credential> all = new ArrayList<>();
        image.users()
                .forEach((user, credentials) -> credentials.forEach((mechanism, stored) -> all.add(new Credential(
                        user,
                        mechanism,
                        stored.iterations(),
                        base64.encodeToString(stored.salt()),
                        base64.encodeToString(stored.storedKey()),
                        base64.encodeToString(stored.serverKey())))));
        return all;
    }
}
