package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupCoordinator.TransactionalProducer;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.CommitInTransaction;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import java.util.List;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.jspecify.annotations.Nullable;

/**
 * Serves TxnOffsetCommit, versions 0 to 6, which the caller has converted to an OffsetCommit request. The offsets take
 * effect with the transaction.
 */
public record TxnOffsetCommit(OffsetCommit offsetCommit, OffsetRequestValidation validation) {

    public CoordinatorResult<GroupShardCommand, GroupShardChange> commit(
            @Nullable Group group, CommitInTransaction command, Timestamps now) {
        OffsetCommitRequestData request = command.request();
        Errors error =
                validation.validateTxnCommit(group, request, command.client().apiVersion());
        if (error != Errors.NONE) {
            return GroupResults.reply(command.replyHandle(), OffsetCommitRequest.getErrorResponse(request, error));
        }
        OffsetCommit.PreparedCommit commit = offsetCommit.prepare(request, now.wallMs());
        TransactionalProducer producer = command.producer();
        List<GroupShardChange> changes = commit.offsets().stream()
                .<GroupShardChange>map(offset -> new GroupShardChange.TransactionalOffset(
                        offset, producer.id(), producer.epoch(), producer.verification()))
                .toList();
        return GroupResults.atomic(changes, command.replyHandle(), commit.response());
    }
}
