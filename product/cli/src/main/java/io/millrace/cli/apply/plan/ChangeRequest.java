package io.millrace.cli.apply.plan;

import io.millrace.cli.apply.plan.Resources.TopicSpec;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The request that makes one {@link Change}. It names the resource only where the change's name is not enough. */
public sealed interface ChangeRequest {
    record SetCompatibility(Optional<CompatibilityLevel> level) implements ChangeRequest {}

    record RegisterSchema(SchemaSource source) implements ChangeRequest {}

    record CreateTopic(TopicSpec topic) implements ChangeRequest {}

    record AddPartitions(int total) implements ChangeRequest {}

    record ConfigureTopic(SettingDiff<String> diff) implements ChangeRequest {}

    /** @param startIn the topic whose backlog a new queue shows before its first worker */
    record ConfigureQueue(SettingDiff<String> diff, List<String> startIn) implements ChangeRequest {}

    record ConfigureQuota(ClientQuotaEntity entity, SettingDiff<Double> diff) implements ChangeRequest {}

    record AddAcl(AclBinding acl) implements ChangeRequest {}

    record SetPassword(Password password) implements ChangeRequest {}

    record DeleteUser() implements ChangeRequest {}

    record AddMember(String user) implements ChangeRequest {}

    record RemoveMember(String user) implements ChangeRequest {}

    record RemoveAcl(AclBinding acl) implements ChangeRequest {}

    record DeleteConnector(String workers) implements ChangeRequest {}

    record PutConnector(String workers, Map<String, String> config) implements ChangeRequest {}

    record DeleteTopic() implements ChangeRequest {}

    record DeleteSubject() implements ChangeRequest {}

    /**
     * The position in a plan. A resource comes after its limits and what it needs, and deletions of data come last. An ACL that denies is added
     * before those that allow and removed after them, so that an interruption grants nothing that it was to deny. For the same reason,
     * a new user gets its groups before its password. Subjects are
     * deleted before topics, because a reference that the user cannot see makes the registry refuse, and no record is lost by then.
     */
    default int rank() {
        return switch (this) {
            case SetCompatibility _ -> 1;
            case RegisterSchema _ -> 2;
            case CreateTopic _ -> 3;
            case AddPartitions _ -> 4;
            case ConfigureTopic _ -> 5;
            case ConfigureQueue _ -> 6;
            case ConfigureQuota quota -> TeamLimits.isPrefix(quota.entity()) ? 0 : 7;
            case AddAcl(AclBinding acl) -> AccessPlanner.denies(acl) ? 8 : 10;
            case AddMember _ -> 9;
            case SetPassword _ -> 11;
            case RemoveMember _ -> 12;
            case DeleteUser _ -> 13;
            case RemoveAcl(AclBinding acl) -> AccessPlanner.denies(acl) ? 15 : 14;
            case DeleteConnector _ -> 16;
            case PutConnector _ -> 17;
            case DeleteSubject _ -> 18;
            case DeleteTopic _ -> 19;
        };
    }
}
