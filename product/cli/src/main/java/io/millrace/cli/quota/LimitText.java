package io.millrace.cli.quota;

import com.google.common.primitives.Longs;
import io.millrace.api.teams.TeamsReport;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.Table;
import io.millrace.insight.verdict.TeamRow;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.system.Quantities;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;

/** Reads and writes the values of the limits of a prefix. */
public final class LimitText {
    private LimitText() {}

    /** Reads {@code KEY=VALUE}. A size or a time may have a unit. */
    static Op parse(String assignment) {
        int equals = assignment.indexOf('=');
        if (equals < 0) {
            throw CliException.usage("'" + assignment + "' is no limit like partitions=200.");
        }
        String key = assignment.substring(0, equals);
        try {
            return new Op(key, value(key, assignment.substring(equals + 1)));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(String.valueOf(e.getMessage()), e);
        }
    }

    /** @throws IllegalArgumentException with a sentence about the key or the value */
    public static double value(String key, String text) {
        TeamLimits.keyError(key).ifPresent(LimitText::refuse);
        double value = Optional.ofNullable(Longs.tryParse(text))
                .or(() -> isSize(key) ? Quantities.bytes(text) : Optional.empty())
                .or(() -> isTime(key) ? Quantities.millis(text) : Optional.empty())
                .orElseThrow(() -> new IllegalArgumentException("The limit " + key + " needs a value like "
                        + (isSize(key) ? "50G" : isTime(key) ? "30d" : "20") + ", not '" + text + "'."));
        TeamLimits.error(key, value).ifPresent(LimitText::refuse);
        return value;
    }

    private static void refuse(String error) {
        throw new IllegalArgumentException(error);
    }

    private static boolean isSize(String key) {
        return key.endsWith(".bytes");
    }

    private static boolean isTime(String key) {
        return key.endsWith(".ms");
    }

    static String table(List<TeamsReport.Team> teams) {
        Table table = new Table("PREFIX", "LIMIT", "VALUE", "IN USE");
        TeamRow.of(teams).forEach(row -> table.row(row.prefix(), row.key(), row.limit(), row.use()));
        return table.text();
    }
}
