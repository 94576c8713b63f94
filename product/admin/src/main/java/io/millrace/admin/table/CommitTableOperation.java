package io.millrace.admin.table;

import io.millrace.api.table.TableCommit;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.StoredTable;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Replaces the entry of a table, if it is still the one that the writer has read. */
public record CommitTableOperation(MetadataLog metadata) implements Operation<TableCommit, TableCommit.Result> {
    /** With the size of an entry, this bounds the memory of the catalogue. */
    private static final int TABLES_MAX = 256;

    private static final int TABLES_PER_TOPIC_MAX = 16;
    private static final int TEXT_CHARS_MAX = 8 << 10;

    @Override
    public OperationType<TableCommit, TableCommit.Result> type() {
        return TableCommit.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, TableCommit request) {
        new TableAccess(context, request.name()).requireGroup();
        context.requireOnTopic(AclOperation.READ, request.table().topic());
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.TYPED_STATE;
    }

    /** Only the creation is audited: a table has thousands of commits a day. */
    @Override
    public List<String> audited(TableCommit request) {
        return request.table().replaces().isEmpty() ? List.of("table " + request.name()) : List.of();
    }

    @Override
    public CompletableFuture<TableCommit.Result> run(OperationContext context, TableCommit request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        var access = new TableAccess(context, request.name());
        Optional<StoredTable> present = image.state().get(StateParts.TABLES, request.name());
        present.ifPresent(access::requireMayChange);
        StoredTable next =
                request.table().withOwner(present.map(StoredTable::owner).orElse(access.caller()));
        requireBounded(next);
        if (ReadOnly.followsAnotherCluster(image)) {
            throw new PolicyViolationException(
                    "This cluster is a standby, so it writes no tables. Use the primary, or promote it");
        }
        if (present.isPresent() && !present.get().topic().equals(next.topic())) {
            throw new InvalidRequestException(
                    "The table " + request.name() + " belongs to another topic. Choose another name");
        }
        if (present.isEmpty()) {
            requireRoom(image, next.topic());
        }
        StoredTable whole = next.metadata().equals(TableCommit.KEEP_METADATA)
                ? next.withMetadata(present.map(StoredTable::metadata).orElse(""))
                : next;
        if (!next.replaces().equals(present.map(StoredTable::id).orElse(""))) {
            return CompletableFuture.completedFuture(
                    new TableCommit.Result(present.filter(whole::equals).isPresent()));
        }
        return context.submit(new MetadataCommand.ChangeState(List.of(StateParts.TABLES.set(request.name(), whole))))
                .thenApply(_ -> {
                    boolean isStored = metadata.image()
                            .state()
                            .get(StateParts.TABLES, request.name())
                            .filter(stored -> stored.id().equals(next.id()))
                            .isPresent();
                    if (isStored && present.isEmpty()) {
                        var _ = context.changed("table", request.name(), "created");
                    }
                    return new TableCommit.Result(isStored);
                });
    }

    private static void requireBounded(StoredTable table) {
        if (table.id().isEmpty()
                || table.metadata().length() > StoredTable.METADATA_CHARS_MAX
                || table.withMetadata("").toString().length() > TEXT_CHARS_MAX) {
            throw new InvalidRequestException(
                    "The entry of a table needs an id, and may have " + StoredTable.METADATA_CHARS_MAX
                            + " characters of metadata and " + TEXT_CHARS_MAX + " of other text");
        }
    }

    private static void requireRoom(ClusterImage image, String topic) {
        if (image.topic(topic).isEmpty()) {
            throw new InvalidRequestException("The topic of the table does not exist");
        }
        Set<String> names = image.state().keys(StateParts.TABLES);
        long ofTopic = names.stream()
                .flatMap(name -> image.state().get(StateParts.TABLES, name).stream())
                .filter(table -> table.topic().equals(topic))
                .count();
        if (names.size() >= TABLES_MAX || ofTopic >= TABLES_PER_TOPIC_MAX) {
            throw new PolicyViolationException("A cluster can have " + TABLES_MAX + " tables, and a topic "
                    + TABLES_PER_TOPIC_MAX + ". Remove one with 'millrace table delete NAME'");
        }
    }
}
