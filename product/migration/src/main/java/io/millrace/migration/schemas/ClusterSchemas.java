package io.millrace.migration.schemas;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.RequestRetries;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.metadata.InternalTopics;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.ClusterRegistry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Reads the registry that is built into a cluster. Apache Kafka counts as a cluster without schemas. Used by one thread. */
public final class ClusterSchemas implements SchemaOrigin {
    private static final String UNREADABLE = "Cannot read the schemas";

    private final ClusterLogs cluster;
    private final RegistryClient registry;
    private long copiedRevision = RegistryExport.EMPTY_REVISION;
    private boolean lacksRegistry;

    public ClusterSchemas(ClusterLogs cluster) {
        this.cluster = cluster;
        this.registry = new RegistryClient(new ClusterRegistry(cluster));
    }

    @Override
    public void copyChanges(SchemaImport target, TransferWarnings warnings) {
        export(
                        page -> {
                            target.add(page);
                            return true;
                        },
                        warnings)
                .ifPresent(export -> copiedRevision = export.revision());
    }

    @Override
    public long pauseMs() {
        return copiedRevision == RegistryExport.EMPTY_REVISION ? 0 : PAUSE_MS;
    }

    /**
     * Returns empty if there is nothing new, or the user may not read it, which is an omission.
     *
     * @param sink reports its failures with unchecked exceptions
     */
    public <T> Optional<RegistryExport<T>> export(RegistryExport.PageSink<T> sink, TransferWarnings warnings) {
        if (lacksRegistry || !mayHaveSchemas()) {
            return Optional.empty();
        }
        try {
            Optional<RegistryExport<T>> export = RegistryExport.read(registry, copiedRevision, sink);
            warnings.resolve(UNREADABLE);
            return export;
        } catch (IOException e) {
            int status = e instanceof RegistryErrorException error ? error.status() : 0;
            lacksRegistry = status == RegistryErrorException.NO_REGISTRY;
            if (status == 403) {
                warnings.addOmission(
                        UNREADABLE, UNREADABLE + ", so records may not be readable after the copy: " + e.getMessage());
            } else if (!lacksRegistry) {
                throw RegistryUnavailableException.orRefusal("read the schemas", e, "--no-schemas leaves them out.");
            }
            return Optional.empty();
        }
    }

    /** Spares other brokers a request that only Millrace knows. */
    private boolean mayHaveSchemas() {
        return RequestRetries.call(() -> {
            try {
                var topics = cluster.admin().describeTopics(List.of(InternalTopics.SCHEMAS));
                return await(topics.topicNameValues().get(InternalTopics.SCHEMAS))
                        .isInternal();
            } catch (UnknownTopicOrPartitionException none) {
                return false;
            } catch (TopicAuthorizationException hidden) {
                return true;
            }
        });
    }
}
