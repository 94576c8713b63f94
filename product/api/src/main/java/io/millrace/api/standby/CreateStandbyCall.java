package io.millrace.api.standby;

import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;

/** Makes this cluster a standby, or replaces the settings of its link. */
public final class CreateStandbyCall {
    public static final OperationType<Request, Settings> TYPE =
            OperationType.json("CreateStandby", Request.class, Settings.class);

    /**
     * @param heldTopicIds topics that take no more records from now on, because their copies are promoted, or are about to be. An operator's request
     *     holds no other topic, so the command can show beforehand what a rewind puts aside
     * @param omitted what stays as it is if there is a link already. So do its own groups, if the request has none
     * @param switchEpoch that of a planned switch, which holds only while the primary has this epoch. Empty in an operator's request, and below
     *     feature level 12
     */
    public record Request(
            StandbyLink link, List<String> heldTopicIds, List<Setting> omitted, Optional<RoleEpoch> switchEpoch) {
        public Request(StandbyLink link, List<String> heldTopicIds, List<Setting> omitted) {
            this(link, heldTopicIds, omitted, Optional.empty());
        }
    }

    public enum Setting {
        INCLUDED,
        EXCLUDED,
        KEEP
    }

    /** The settings of the link after the change. */
    public record Settings(List<String> included, List<String> excluded, List<String> excludedGroups, long keepMs) {}

    private CreateStandbyCall() {}
}
