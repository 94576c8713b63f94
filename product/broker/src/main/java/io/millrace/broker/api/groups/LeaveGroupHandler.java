package io.millrace.broker.api.groups;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.group.GroupCoordinator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * LeaveGroup, versions 0 to 5 (KIP-345, 800). Before version 3 the request has a single member, whose error is the
 * error of the response.
 */
public record LeaveGroupHandler(GroupCoordinator groups) implements ApiHandler<LeaveGroupRequestData> {
    private static final short FIRST_VERSION_WITH_MEMBERS = 3;

    @Override
    public Class<LeaveGroupRequestData> requestType() {
        return LeaveGroupRequestData.class;
    }

    @Override
    public CompletionStage<LeaveGroupResponseData> handle(RequestContext context, LeaveGroupRequestData request) {
        if (context.apiVersion() >= FIRST_VERSION_WITH_MEMBERS) {
            return groups.leaveGroup(ClientInfo.of(context), request);
        }
        request.setMembers(List.of(new MemberIdentity().setMemberId(request.memberId())));
        return groups.leaveGroup(ClientInfo.of(context), request).thenApply(LeaveGroupHandler::withMemberError);
    }

    private static LeaveGroupResponseData withMemberError(LeaveGroupResponseData response) {
        if (response.errorCode() == Errors.NONE.code() && !response.members().isEmpty()) {
            response.setErrorCode(response.members().getFirst().errorCode());
        }
        return response.setMembers(List.of());
    }
}
