package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.group.GroupShardCommand;
import io.millrace.coordinator.group.GroupShardCommand.DeleteOffsets;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupResults;
import io.millrace.coordinator.group.state.GroupShardChange;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Serves OffsetDelete, version 0. Offsets of topics that the members subscribe to are not deleted. */
public final class OffsetDelete {
    private OffsetDelete() {}

    public static CoordinatorResult<GroupShardCommand, GroupShardChange> delete(
            GroupStore store, DeleteOffsets command) {
        Group group = store.group(command.request().groupId());
        OffsetDeleteResponseData response = new OffsetDeleteResponseData();
        if (group == null) {
            return GroupResults.reply(command.replyHandle(), response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()));
        }
        if (group instanceof ClassicGroup classic && !classic.isEmpty() && !classic.usesConsumerProtocol()) {
            return GroupResults.reply(command.replyHandle(), response.setErrorCode(Errors.NON_EMPTY_GROUP.code()));
        }
        List<GroupRecord> tombstones = new ArrayList<>();
        Predicate<String> subscription = group.subscription();
        for (OffsetDeleteRequestTopic topic : command.request().topics()) {
            boolean isSubscribed = subscription.test(topic.name());
            response.topics().add(response(topic, isSubscribed ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE));
            if (!isSubscribed) {
                topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex()))
                        .filter(partition -> store.offset(group.groupId(), partition) != null
                                || store.hasPendingOffset(group.groupId(), partition))
                        .forEach(partition -> tombstones.add(OffsetTombstones.of(group.groupId(), partition)));
            }
        }
        return GroupResults.atomic(GroupResults.logged(tombstones), command.replyHandle(), response);
    }

    private static OffsetDeleteResponseTopic response(OffsetDeleteRequestTopic topic, Errors error) {
        OffsetDeleteResponseTopic response = new OffsetDeleteResponseTopic().setName(topic.name());
        for (OffsetDeleteRequestPartition partition : topic.partitions()) {
            response.partitions()
                    .add(new OffsetDeleteResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()));
        }
        return response;
    }
}
