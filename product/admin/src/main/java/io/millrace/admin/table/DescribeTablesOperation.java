package io.millrace.admin.table;

import io.millrace.api.table.TableList;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.resource.ResourceType;

/** Lists the tables of the topics that the caller may read. */
public record DescribeTablesOperation(
        MetadataLog metadata, EffectiveConfig config, Function<ClusterImage, String> brokerPlace)
        implements Operation<TableList.Request, TableList> {
    @Override
    public OperationType<TableList.Request, TableList> type() {
        return TableList.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, TableList.Request request) {
        if (!request.topic().isEmpty()) {
            context.requireOnTopic(AclOperation.READ, request.topic());
        }
    }

    @Override
    public List<String> audited(TableList.Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<TableList> run(OperationContext context, TableList.Request request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        if (!request.topic().isEmpty()) {
            var access = new TableAccess(context, request.name());
            access.requireGroup();
            image.state().get(StateParts.TABLES, request.name()).ifPresent(access::requireMayChange);
        }
        boolean seesAll = context.access().allowsOnCluster(AclOperation.DESCRIBE_CONFIGS);
        List<TableList.Row> rows = image.state().keys(StateParts.TABLES).stream()
                .filter(name -> request.name().isEmpty() || request.name().equals(name))
                .sorted()
                .map(name -> new TableList.Row(
                        name,
                        image.state().get(StateParts.TABLES, name).orElseThrow().withMetadata("")))
                .filter(row -> seesAll
                        || context.access()
                                .allows(
                                        AclOperation.READ,
                                        ResourceType.TOPIC,
                                        row.table().topic()))
                .toList();
        boolean isCompacted = image.topic(request.topic()).isPresent()
                && config.topicValues(image, request.topic())
                        .list(TopicConfig.CLEANUP_POLICY_CONFIG)
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
        return CompletableFuture.completedFuture(new TableList(
                rows,
                metadata.clock().expiryMs(),
                isCompacted,
                request.topic().isEmpty() ? "" : brokerPlace.apply(image)));
    }
}
