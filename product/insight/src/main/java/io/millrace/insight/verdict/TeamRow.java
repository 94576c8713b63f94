package io.millrace.insight.verdict;

import io.millrace.api.teams.TeamsReport;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.Amounts;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One limit of a prefix with its use, as text for the command and the console.
 *
 * @param limit "none" for an amount that has no limit
 * @param use empty for a range
 * @param isNearlyFull whether the use has reached nine tenths of the limit
 */
public record TeamRow(String prefix, String key, String limit, String use, boolean isNearlyFull) {
    public static List<TeamRow> of(List<TeamsReport.Team> teams) {
        return teams.stream()
                .flatMap(team -> Stream.concat(
                                TeamLimits.AMOUNTS.stream(),
                                team.limits().keySet().stream().sorted())
                        .distinct()
                        .map(key -> of(team, key)))
                .toList();
    }

    private static TeamRow of(TeamsReport.Team team, String key) {
        TeamLimits limits = new TeamLimits(team.prefix(), new TreeMap<>(team.limits()));
        long limit = key.equals(TeamLimits.MEMORY_PERCENT) ? limits.memoryPercent() : limits.limit(key);
        Long use = team.use().get(key);
        boolean isLimited = limits.has(key) || (key.equals(TeamLimits.MEMORY_PERCENT) && limit < 100);
        return new TeamRow(
                team.prefix(),
                key,
                isLimited ? text(key, limit) : "none",
                use == null ? "" : text(key, use),
                isLimited && use != null && use > 0 && use >= 0.9 * limit);
    }

    private static String text(String key, long value) {
        if (key.endsWith(".bytes")) {
            return Amounts.bytes((double) value);
        }
        return key.endsWith(".ms") ? Amounts.duration(value) : Long.toString(value);
    }
}
