package io.millrace.metadata.team;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.StateParts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Refuses commands that would exceed the {@link TeamLimits} that the metadata alone decides. */
public final class TeamRules {
    private TeamRules() {}

    public static void requirePartitions(ClusterImage image, String topic, int added) {
        for (TeamLimits team : TeamLimits.forTopic(image, topic)) {
            long present = team.has(TeamLimits.PARTITIONS) ? team.partitions(image) : 0;
            if (present + added > team.limit(TeamLimits.PARTITIONS)) {
                throw violation(team.refusal(
                        TeamLimits.PARTITIONS,
                        "its topics have " + present + ". The topic " + topic + " would add " + added,
                        "Delete unused topics"));
            }
        }
    }

    public static void requireReplicationFactor(ClusterImage image, String topic, int factor) {
        TeamLimits.replicationFactorRefusal(image, topic, factor).ifPresent(reason -> {
            throw violation(reason);
        });
    }

    /**
     * A group needs not exist to have settings, so those groups are counted by themselves.
     *
     * @param before the image before the command
     */
    public static void requireGroupConfigs(ClusterImage before, ClusterImage after, String group) {
        if (hasSettings(before, group) || !hasSettings(after, group)) {
            return;
        }
        for (TeamLimits team : TeamLimits.forName(after, group)) {
            long count = team.has(TeamLimits.GROUPS) ? configuredGroups(after, team) : 0;
            if (count > team.limit(TeamLimits.GROUPS)) {
                throw violation(team.refusal(
                        TeamLimits.GROUPS,
                        configuredGroups(before, team) + " of its groups have settings",
                        "Reset those of unused groups with 'millrace config reset KEY'"));
            }
        }
    }

    private static boolean hasSettings(ClusterImage image, String group) {
        return image.configs().containsKey(new ConfigResource(ConfigResource.Type.GROUP, group))
                || image.state().has(StateParts.DEAD_LETTER_USERS, group);
    }

    private static long configuredGroups(ClusterImage image, TeamLimits team) {
        Stream<String> configured = image.configs().keySet().stream()
                .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                .map(ConfigResource::name);
        return Stream.concat(configured, image.state().keys(StateParts.DEAD_LETTER_USERS).stream())
                .filter(group -> group.startsWith(team.prefix()))
                .distinct()
                .count();
    }

    public static void requireValid(Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas) {
        List<TeamLimits> all = TeamLimits.all(quotas);
        if (all.size() > TeamLimits.PREFIXES_MAX) {
            throw violation("At most " + TeamLimits.PREFIXES_MAX + " prefixes can have limits.");
        }
        for (TeamLimits team : all) {
            team.emptyRange().ifPresent(reason -> {
                throw new RefusedCommandException(Errors.INVALID_REQUEST, reason);
            });
        }
    }

    private static RefusedCommandException violation(String reason) {
        return new RefusedCommandException(Errors.POLICY_VIOLATION, reason);
    }
}
