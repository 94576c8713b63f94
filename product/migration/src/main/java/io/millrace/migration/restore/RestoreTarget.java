package io.millrace.migration.restore;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.RecordOrigin;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import io.millrace.remote.restore.RestoreCall;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** The requests that only a restore from an object store sends to its target. Used by one thread. */
final class RestoreTarget {
    private final ClusterLogs logs;
    private final Admin admin;

    RestoreTarget(ClusterLogs logs) {
        this.logs = logs;
        this.admin = logs.admin();
    }

    Uuid clusterId() {
        return Uuid.fromString(await(admin.describeCluster().clusterId()));
    }

    /**
     * Completes the address of the store from the brokers' configuration.
     *
     * @throws MigrationException if a broker has another URL
     */
    StoreOptions store(StoreOptions given) {
        StoreOptions completed = given;
        for (var broker : new ResourceReader(admin).brokerConfigs().entrySet()) {
            Config config = broker.getValue();
            Function<String, Optional<String>> values = key ->
                    Optional.ofNullable(config.get(key)).map(ConfigEntry::value).filter(value -> !value.isEmpty());
            Optional<String> url = values.apply(BrokerRemoteKeys.URL).map(StoreOptions::withoutSlashes);
            if (!url.equals(Optional.of(given.url()))) {
                throw new MigrationException("Broker " + broker.getKey().name() + " of the target has "
                        + url.map(other -> BrokerRemoteKeys.URL + '=' + other).orElse("no " + BrokerRemoteKeys.URL)
                        + ", so it cannot read the restored records. Start all brokers with --set "
                        + BrokerRemoteKeys.URL + '=' + given.url());
            }
            completed = completed.or(values);
        }
        return completed;
    }

    /** Returns the point of an earlier restore. Checks the user's permission and the feature level, too. */
    Optional<RestoreOrigin> origin() {
        return send(new RestoreCall(true, Optional.empty()));
    }

    void recordOrigin(RestoreOrigin origin, boolean validateOnly) {
        send(new RestoreCall(validateOnly, Optional.of(new RecordOrigin(origin))));
    }

    /** Gives empty partitions their remote records, and waits until their leaders continue behind them. */
    void inherit(Map<TopicPartition, RemoteLog> pointers) {
        for (List<TopicPartition> piece : Pieces.of(pointers.keySet())) {
            Set<String> names = piece.stream().map(TopicPartition::topic).collect(Collectors.toSet());
            Map<String, TopicDescription> topics =
                    RequestRetries.call(() -> await(admin.describeTopics(names).allTopicNames()));
            List<InheritedLog> inherited = piece.stream()
                    .map(partition -> new InheritedLog(
                            Objects.requireNonNull(topics.get(partition.topic()))
                                    .topicId(),
                            partition.partition(),
                            Objects.requireNonNull(pointers.get(partition))))
                    .toList();
            send(new RestoreCall(false, Optional.of(new InheritRemoteLogs(inherited))));
            RequestRetries.call(() -> requireEnds(piece, pointers));
        }
    }

    private Map<TopicPartition, Long> requireEnds(
            List<TopicPartition> partitions, Map<TopicPartition, RemoteLog> pointers) {
        Map<TopicPartition, Long> ends = logs.offsets(partitions, OffsetSpec.latest());
        ends.forEach((partition, end) -> {
            if (end < Objects.requireNonNull(pointers.get(partition)).endOffset()) {
                throw new OffsetNotAvailableException(
                        "The leader of " + partition + " has not loaded its state from the object"
                                + " store. Look at its log, and run the command again");
            }
        });
        return ends;
    }

    /** Aborts the transactions that were open at the restore point, and returns the number of markers. */
    int abortOpenTransactions(List<TopicPartition> partitions, long producerIds) {
        int count = 0;
        for (var partition : logs.openTransactions(partitions).entrySet()) {
            for (ProducerState producer : partition.getValue()) {
                if (producer.producerId() < producerIds || RecordImport.isImported(producer.producerId())) {
                    RequestRetries.call(() -> abort(partition.getKey(), producer));
                    count++;
                }
            }
        }
        return count;
    }

    private long abort(TopicPartition partition, ProducerState producer) {
        long end = logs.endOffset(partition);
        if (!logs.append(
                partition, RawBatches.abortMarker(end, producer.producerId(), (short) producer.producerEpoch()))) {
            throw new OffsetNotAvailableException(
                    "Others write to " + partition + ". Stop them, and run the command again");
        }
        return end;
    }

    /** Whether the batch before an offset exists and is not empty. */
    boolean endsWithRecords(TopicPartition partition, long end) {
        return logs.read(new PartitionRange(partition, end - 1, end, true)).stream()
                .anyMatch(batch -> RecordBatchFormat.recordCount(batch, 0) > 0);
    }

    /** Whether a range has only transaction markers, as an earlier run leaves them behind the restored records. */
    boolean hasOnlyMarkers(PartitionRange range) {
        PartitionRange rest = range;
        while (rest.offsets() > 0) {
            List<ByteBuffer> batches = logs.read(rest);
            if (batches.stream().anyMatch(batch -> !RecordBatchFormat.isControl(batch, 0))) {
                return false;
            }
            rest = rest.from(batches.isEmpty() ? rest.end() : RawBatches.endOffset(batches.getLast()));
        }
        return true;
    }

    private Optional<RestoreOrigin> send(RestoreCall call) {
        return RequestRetries.call(() -> logs.admin().find(RestoreCall.TYPE, call))
                .orElseThrow(() -> new UnsupportedVersionException("The broker has no remote.storage.url"));
    }
}
