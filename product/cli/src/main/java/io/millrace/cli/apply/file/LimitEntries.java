package io.millrace.cli.apply.file;

import io.millrace.cli.quota.LimitText;
import io.millrace.metadata.team.TeamLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and writes the limits of prefixes. The keys are those of {@code quota set --prefix}. */
final class LimitEntries {
    private LimitEntries() {}

    static Map<String, Double> read(YamlValue entry) {
        refuse(entry, TeamLimits.prefixError(entry.name()));
        Map<String, Double> limits = new TreeMap<>();
        entry.entries().forEach(limit -> limits.put(limit.name(), value(limit)));
        refuse(entry, TeamLimits.of(entry.name(), limits).emptyRange());
        return limits;
    }

    private static double value(YamlValue limit) {
        try {
            return LimitText.value(limit.name(), limit.text().strip());
        } catch (IllegalArgumentException e) {
            throw limit.error(String.valueOf(e.getMessage()));
        }
    }

    private static void refuse(YamlValue value, Optional<String> error) {
        if (error.isPresent()) {
            throw value.error(error.get());
        }
    }

    static Map<String, Object> write(List<TeamLimits> teams) {
        Map<String, Object> entries = new LinkedHashMap<>();
        for (TeamLimits team : teams) {
            Map<String, Object> limits = new LinkedHashMap<>();
            team.values().forEach((key, value) -> limits.put(key, TopicEntries.typed(key, value.toString())));
            entries.put(team.prefix(), limits);
        }
        return entries;
    }
}
