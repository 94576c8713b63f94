package io.millrace.api.standby;

import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.List;

/** Tells the other cluster of a pair about a new epoch of the roles, or about new addresses. */
public final class AnnounceRoleCall {
    public static final OperationType<Request, OperationType.Empty> TYPE =
            OperationType.json("AnnounceRole", Request.class, OperationType.Empty.class);

    /**
     * @param link the one with which the receiver would follow the sender
     * @param topicIds of the topics of the link: the receiver's that the sender has copied, and the sender's that the receiver may have copied
     * @param isHandover whether it is the last step of a planned switch. The receiver refuses it unless it still yields in the epoch before, and
     *     the sender has all its topics
     */
    public record Request(StandbyLink link, RoleEpoch epoch, List<String> topicIds, boolean isHandover) {}

    private AnnounceRoleCall() {}
}
