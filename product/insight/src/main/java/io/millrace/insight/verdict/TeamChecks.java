package io.millrace.insight.verdict;

import io.millrace.api.teams.TeamsReport;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.state.StateKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks the limits of prefixes, and names who holds a memory budget that is filling up. */
final class TeamChecks {
    private TeamChecks() {}

    static String check(CheckedReports reports, TeamsReport report) {
        Diagnosis diagnosis = reports.diagnosis();
        holders(diagnosis, report);
        if (report.teams().isEmpty()) {
            return "";
        }
        reports.skip(report.missingBrokers());
        for (TeamRow row : TeamRow.of(report.teams())) {
            if (row.isNearlyFull()) {
                diagnosis.warning(
                        "The prefix '" + row.prefix() + "' uses " + row.use() + " of its limit " + row.key() + " of "
                                + row.limit() + "."
                                + (row.key().equals(TeamLimits.STORED_BYTES)
                                        ? " At the limit, its topics take no records."
                                        : ""),
                        nextStep(row.prefix()));
            }
        }
        for (TeamsReport.Team team : report.teams()) {
            report.uses().stream()
                    .filter(use -> use.prefix().equals(team.prefix()))
                    .flatMap(use -> use.refusals().stream())
                    .findFirst()
                    .ifPresent(refusal -> diagnosis.warning(
                            "A request was refused within the last hour. " + refusal, nextStep(team.prefix())));
        }
        return "All prefixes with limits have room. 'millrace quota list' shows their use.";
    }

    private static String nextStep(String prefix) {
        return "See 'millrace quota list --prefix " + prefix + "'. Free what is unused, or raise the limit.";
    }

    /** Each broker has its own budgets, and the same names fill them all. */
    private static void holders(Diagnosis diagnosis, TeamsReport report) {
        Set<List<String>> named = new HashSet<>();
        for (TeamsReport.Holder holder : report.holders()) {
            if (named.add(List.of(holder.budget(), holder.prefix()))) {
                boolean isMetadata = holder.budget().equals(StateKind.METADATA.label());
                diagnosis.warning(
                        "In the memory budget '" + holder.budget() + "' of broker " + holder.broker() + ", "
                                + holder.percent()
                                + " % of " + (isMetadata ? "the partitions" : "the use")
                                + " belong to names that start with '"
                                + holder.prefix() + "'. Their number is " + holder.names() + '.',
                        report.teams().stream()
                                .map(TeamsReport.Team::prefix)
                                .filter(holder.prefix()::startsWith)
                                .findFirst()
                                .map(prefix -> "Remove those that are unused, or lower the limits of the prefix '"
                                        + prefix + "'.")
                                .orElse(
                                        "Remove those that are unused, and limit them with 'millrace quota set --prefix PREFIX LIMIT=VALUE'."));
            }
        }
    }
}
