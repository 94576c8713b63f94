package io.millrace.cli.quota;

import io.millrace.api.teams.TeamsReport;
import io.millrace.cli.command.AdminCommand;
import io.millrace.metadata.team.TeamLimits;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;

/** Lets a command name a limit before a broker refuses its request, often without a message. It knows only the limits that the user may see. */
public final class PrefixLimits {
    private PrefixLimits() {}

    /**
     * Returns the reason why there is no room for a new group or transactional id.
     *
     * @param key the limit of their number
     */
    public static Optional<String> withoutRoom(Admin admin, String name, String key) {
        return teams(admin, name)
                .filter(team -> name.startsWith(team.prefix())
                        && team.use().getOrDefault(key, 0L) >= limits(team).limit(key))
                .map(team ->
                        limits(team).refusal(key, "it has " + team.use().getOrDefault(key, 0L), "Remove unused ones"))
                .findFirst();
    }

    /** Returns the reason why a topic cannot have this replication factor. */
    public static Optional<String> replicationFactorRefusal(Admin admin, String topic, int factor) {
        return teams(admin, topic)
                .map(PrefixLimits::limits)
                .filter(team -> team.covers(topic))
                .flatMap(team -> team.replicationFactorRefusal(topic, factor).stream())
                .findFirst();
    }

    private static Stream<TeamsReport.Team> teams(Admin admin, String name) {
        try {
            return TeamsReport.of(AdminCommand.operations(admin), name).teams().stream();
        } catch (AuthorizationException _) {
            return Stream.empty();
        }
    }

    private static TeamLimits limits(TeamsReport.Team team) {
        return new TeamLimits(team.prefix(), new TreeMap<>(team.limits()));
    }
}
