package io.millrace.queues.state;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.ShardRouter.ShardList;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;

/** A command for one shard of the share coordinator. */
sealed interface ShareStateCommand {
    record Serve(ShareStateRequest request, ReplyHandle<ShareStateResult> replyHandle) implements ShareStateCommand {}

    record ListUnfinished(ReplyHandle<ShardList<FirstUnfinishedJob>> replyHandle) implements ShareStateCommand {}

    /** Deletes the state of topics that no longer exist. */
    record DeleteUnknownTopics() implements ShareStateCommand {}
}
