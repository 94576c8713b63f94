package io.millrace.cli.record;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.StandbyRefusals;
import io.millrace.client.ResourceReader;
import io.millrace.insight.lag.StartPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Sets where a share group starts to read partitions that it has not read before, and lets a new group read only committed records. */
final class ShareStart {
    private static final String KEY = "share.auto.offset.reset";
    private static final String ISOLATION_KEY = "share.isolation.level";

    private ShareStart() {}

    /**
     * @param isExplicit whether the user has chosen the start. Otherwise a group keeps the start that it has
     * @throws CliException if a topic does not exist, or a standby refuses the group
     */
    static void configure(Admin admin, List<String> topics, String group, StartPoint from, boolean isExplicit) {
        topics.forEach(topic -> AdminCommand.describeTopic(admin, topic));
        topics.forEach(topic -> StandbyRefusals.requireGroup(admin, group, topic));
        String value = value(from, System.currentTimeMillis());
        try {
            configure(admin, group, value, isExplicit);
        } catch (AuthorizationException e) {
            if (isExplicit) {
                throw e;
            }
            // Members need no permission for configurations. The group starts where the broker's default says.
        }
    }

    private static void configure(Admin admin, String group, String value, boolean isExplicit) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        Collection<ConfigEntry> entries =
                new ResourceReader(admin).config(resource).entries();
        boolean isKept = entries.stream()
                .filter(entry -> entry.name().equals(KEY))
                .anyMatch(entry -> value.equals(entry.value()) || (!isExplicit && isSet(entry)));
        List<AlterConfigOp> changes = new ArrayList<>();
        if (!isKept) {
            changes.add(new AlterConfigOp(new ConfigEntry(KEY, value), AlterConfigOp.OpType.SET));
        }
        if (entries.stream().noneMatch(entry -> entry.name().equals(ISOLATION_KEY) && isSet(entry))
                && isNew(admin, group)) {
            changes.add(new AlterConfigOp(new ConfigEntry(ISOLATION_KEY, "read_committed"), AlterConfigOp.OpType.SET));
        }
        if (!changes.isEmpty()) {
            AdminCommand.await(
                    admin.incrementalAlterConfigs(Map.of(resource, changes)).all());
        }
    }

    /** A group that exists keeps its isolation level, because that also applies to its other members. */
    private static boolean isNew(Admin admin, String group) {
        try {
            AdminCommand.await(admin.describeShareGroups(List.of(group)).all());
            return false;
        } catch (GroupIdNotFoundException _) {
            return true;
        }
    }

    private static boolean isSet(ConfigEntry entry) {
        return entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG;
    }

    static String value(StartPoint from, long nowMs) {
        return switch (from) {
            case StartPoint.Beginning() -> "earliest";
            case StartPoint.End() -> "latest";
            case StartPoint.Time(long timestampMs) ->
                "by_duration:" + Duration.ofMillis(Math.max(0, nowMs - timestampMs));
            case StartPoint.Offset _, StartPoint.Last _ ->
                throw CliException.usage(
                        "With --share, --from takes beginning, end, an age or a time. To start at an offset, use"
                                + " 'millrace group reset GROUP --from START'.");
        };
    }
}
