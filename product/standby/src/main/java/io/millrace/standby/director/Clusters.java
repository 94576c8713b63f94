package io.millrace.standby.director;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.broker.api.CommandResults;
import io.millrace.client.AdminResponses;
import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateChange;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.CopySettings;
import io.millrace.migration.cluster.StoppedTopics;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.standby.link.LinkSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The two clusters of a link, as the director reaches them. Used by its thread. */
final class Clusters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Clusters.class);
    private static final int OFFSETS_TIMEOUT_MS = 3_000;

    final MetadataLog metadata;
    final ShareStateStore queues;
    private final StandbyLink link;
    private final CopyChanges changes;
    private @Nullable ClusterLogs primary;
    private @Nullable ClusterLogs own;

    /** Logs each warning of the copiers once. */
    final TransferListener listener = new TransferListener() {
        @Override
        public void progress(String status) {}

        @Override
        public void warning(String warning) {
            LOG.warn("Standby: {}", warning);
        }
    };

    final TransferWarnings warnings = new TransferWarnings(listener);

    Clusters(StandbyLink link, MetadataLog metadata, ShareStateStore queues, CopyChanges changes) {
        this.changes = changes;
        this.queues = queues;
        this.link = link;
        this.metadata = metadata;
    }

    ClusterLogs primary() {
        if (primary == null) {
            primary = LinkSettings.connect(link.primary());
        }
        return primary;
    }

    ClusterLogs own() {
        if (own == null) {
            own = LinkSettings.connect(ownSettings());
        }
        return own;
    }

    /** Returns the settings of a client. If all brokers have moved since the link was made, their listeners with the same protocol count. */
    Map<String, String> ownSettings() {
        Map<String, String> settings = link.own();
        String protocol = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "PLAINTEXT");
        List<String> present = metadata.image().brokers().values().stream()
                .flatMap(broker -> broker.endpoints().stream())
                .filter(endpoint -> endpoint.protocol().name().equalsIgnoreCase(protocol))
                .map(endpoint -> Utils.formatAddress(endpoint.host(), endpoint.port()))
                .toList();
        Map<String, String> current = new HashMap<>(settings);
        current.computeIfPresent(
                CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                (_, stored) ->
                        present.isEmpty() || Stream.of(stored.split(",", -1)).anyMatch(present::contains)
                                ? stored
                                : String.join(",", present));
        return current;
    }

    ClusterCopy newCopy(ClusterLogs source) {
        return new ClusterCopy(
                source,
                link.primaryId(),
                own(),
                new CopySettings(Optional.empty(), Map.of(), false, true, Optional.of(changes)),
                new PartitionWorkers(listener),
                StoppedTopics.never(),
                warnings);
    }

    /** @throws MigrationException if it is another cluster */
    DescribePrimaryCall.Primary describePrimary(boolean withDetails) {
        var described = primary()
                .admin()
                .call(
                        DescribePrimaryCall.TYPE,
                        new DescribePrimaryCall.Request(
                                withDetails, ownId(), withDetails && progress().count() == 0));
        if (!described.clusterId().equals(link.primaryId())) {
            throw new MigrationException(link.primaryAddress() + " is now the cluster " + described.clusterId()
                    + ", not the primary " + link.primaryId()
                    + ". Nothing is copied or deleted. If the primary is lost, run 'millrace standby promote --force'");
        }
        return described;
    }

    String ownId() {
        return metadata.image().clusterId().toString();
    }

    CopyProgress progress() {
        return StandbyMarks.progress(metadata.image(), link.primaryId());
    }

    /** Returns an image with all changes so far. */
    ClusterImage latest() {
        return CommandResults.latestImage(metadata).join();
    }

    void submit(MetadataCommand command) {
        ApiError error = CommandResults.submit(metadata, command).join();
        if (error.isFailure()) {
            throw error.exception();
        }
    }

    void change(List<StateChange<?, ?>> changes) {
        Pieces.of(changes).forEach(piece -> submit(new MetadataCommand.ChangeState(piece)));
    }

    /** A group that has members here, or has expired, is left as it is. */
    void deleteOffsets(String group, Set<TopicPartition> partitions) {
        try {
            AdminResponses.await(
                    own().admin().deleteConsumerGroupOffsets(group, partitions).all());
        } catch (GroupIdNotFoundException | GroupSubscribedToTopicException | GroupNotEmptyException e) {
            LOG.info("The group {} keeps the offsets that the primary has deleted: {}", group, e.getMessage());
        }
    }

    /** Returns the high watermarks of the partitions that are available. */
    static Map<TopicPartition, Long> ends(ClusterLogs cluster, Collection<TopicPartition> partitions) {
        return ends(cluster, partitions, IsolationLevel.READ_UNCOMMITTED);
    }

    static Map<TopicPartition, Long> ends(
            ClusterLogs cluster, Collection<TopicPartition> partitions, IsolationLevel isolation) {
        return new OffsetReader(cluster.admin())
                .withTimeoutMs(OFFSETS_TIMEOUT_MS)
                .leavingOut(RetriableException.class)
                .list(partitions, OffsetSpec.latest(), isolation);
    }

    static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    static List<TopicPartition> partitions(Collection<TopicImage> topics) {
        return topics.stream()
                .flatMap(topic -> partitions(topic.name(), topic.partitions().size()).stream())
                .toList();
    }

    /** Returns the topics of this cluster whose marks meet a condition. */
    static List<TopicImage> marked(ClusterImage image, Predicate<CopyMark> condition) {
        return image.topics().values().stream()
                .filter(topic -> condition.test(StandbyMarks.of(image, topic.name())))
                .toList();
    }

    @Override
    public void close() {
        Stream.of(primary, own).filter(Objects::nonNull).forEach(ClusterLogs::close);
    }
}
