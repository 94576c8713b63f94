package io.millrace.standby.operation;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AclOperation;

/** Tells a standby what Kafka's protocol does not: promotions, leader epochs, and the hashes of passwords. */
public record DescribePrimaryOperation(MetadataLog metadata)
        implements Operation<DescribePrimaryOperation.Request, DescribePrimaryOperation.Primary> {
    public static final OperationType<Request, Primary> TYPE =
            OperationType.json("DescribePrimary", Request.class, Primary.class);

    /**
     * @param withDetails whether the response has users and the offsets of promotions
     * @param standbyId the id of the cluster that asks
     * @param withProgress whether the response says what this cluster has once copied from that one
     */
    public record Request(boolean withDetails, String standbyId, boolean withProgress) {
        public static final Request OF_COMMAND = new Request(true, "", false);
    }

    /**
     * @param standbyOf the id of this cluster's own primary, or empty
     * @param count see {@link CountCopyOperation}
     * @param settings a hash of the configuration of topics, groups and brokers
     * @param progress of this cluster, when it was the standby of the one that asks
     */
    public record Primary(
            String clusterId,
            String standbyOf,
            Map<String, Source> topics,
            List<Credential> users,
            long count,
            long settings,
            Optional<CopyProgress> progress) {}

    /**
     * A topic of the primary.
     *
     * @param promotedFrom the id of the topic that it has copied, or empty
     * @param promotedAt the offsets up to which the two are equal
     */
    public record Source(String id, int partitions, int leaderEpoch, String promotedFrom, List<Long> promotedAt) {
        /** Returns the offset up to which a partition of another cluster's topic has the same records. */
        public long sharedEnd(String otherId, int partition) {
            return promotedFrom.equals(otherId) && partition < promotedAt.size() ? promotedAt.get(partition) : 0;
        }
    }

    /** The byte arrays of a {@link StoredScramCredential} are in Base64. */
    public record Credential(
            String user, ScramMechanism mechanism, int iterations, String salt, String storedKey, String serverKey) {
        public StoredScramCredential stored() {
            Base64.Decoder base64 = Base64.getDecoder();
            return new StoredScramCredential(
                    iterations, base64.decode(salt), base64.decode(storedKey), base64.decode(serverKey));
        }

        @Override
        public String toString() {
            return user + ' ' + mechanism;
        }
    }

    @Override
    public OperationType<Request, Primary> type() {
        return TYPE;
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
                request.withProgress() ? Optional.of(CopyProgress.of(image, request.standbyId())) : Optional.empty());
    }

    /** Leaves out what brokers store there for themselves. */
    private static long settings(ClusterImage image) {
        return image.configs().entrySet().stream()
                .flatMap(owner -> owner.getValue().entrySet().stream()
                        .filter(each -> !each.getKey().startsWith("millrace."))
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
