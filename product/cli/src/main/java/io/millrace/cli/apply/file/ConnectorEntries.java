package io.millrace.cli.apply.file;

import com.google.common.base.CaseFormat;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.api.table.TableNames;
import io.millrace.cli.apply.plan.ResourceId;
import io.millrace.cli.apply.plan.Resources.ConnectorSpec;
import io.millrace.cli.apply.plan.Section;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/** Reads and writes the entries of connectors, and of the tables that are connectors. */
final class ConnectorEntries {
    private ConnectorEntries() {}

    static ConnectorSpec read(YamlValue entry) {
        YamlValue settings = entry.as(FileShape.CONNECTOR).require("config");
        Map<String, String> config = new TreeMap<>();
        for (YamlValue setting : settings.entries()) {
            // Without quotes, [hidden] is a list.
            boolean isHidden = setting.list() != null && setting.joined().equals("hidden");
            config.put(setting.name(), isHidden ? Password.HIDDEN : setting.joined());
        }
        var _ = settings.require("connector.class");
        String name = config.remove("name");
        if (name != null && !name.equals(entry.name())) {
            throw settings.require("name")
                    .error("The connector is named " + entry.name() + " above. Remove this line.");
        }
        return new ConnectorSpec(entry.find("workers").map(YamlValue::word), config);
    }

    static ConnectorSpec readTable(YamlValue entry) {
        var _ = entry.as(FileShape.TABLE);
        TableNames.problem(entry.name()).ifPresent(problem -> {
            throw entry.error(problem + '.');
        });
        if (entry.find(SubmittedTable.CATALOG).isEmpty()) {
            var _ = entry.require(SubmittedTable.LOCATION);
        }
        entry.find(SubmittedTable.LOCATION)
                .filter(location -> !location.text().matches("(s3://|file:/|/).+"))
                .ifPresent(location -> {
                    throw location.invalid(
                            "s3://BUCKET/PREFIX, or the absolute path of a directory that all workers have");
                });
        entry.exclude("sql", "topic");
        Map<String, String> settings = new TreeMap<>();
        for (String key : SubmittedTable.chosenKeys()) {
            entry.find(field(key)).ifPresent(value -> settings.put(key, value.joined()));
        }
        return new ConnectorSpec(
                entry.find("workers").map(YamlValue::word), SubmittedTable.config(entry.name(), settings));
    }

    /** The key {@code partition.by} is the field {@code partitionBy}. */
    private static String field(String key) {
        return CaseFormat.LOWER_HYPHEN.to(CaseFormat.LOWER_CAMEL, key.replace('.', '-'));
    }

    /** Writes the connectors or the tables. Names the workers only where a cluster has several groups of them. */
    static Map<String, Object> write(
            Section section, SortedMap<String, ConnectorSpec> connectors, List<String> running) {
        long groups = Stream.concat(
                        running.stream(), connectors.values().stream().flatMap(each -> each.workers().stream()))
                .distinct()
                .count();
        Map<String, Object> entries = new LinkedHashMap<>();
        connectors.forEach((name, connector) -> {
            var id = ResourceId.ofConnector(name, connector);
            if (id.section() != section) {
                return;
            }
            Map<String, Object> entry = new LinkedHashMap<>();
            connector.workers().filter(_ -> groups > 1).ifPresent(workers -> entry.put("workers", workers));
            if (section == Section.TABLES) {
                SubmittedTable.chosenKeys().stream()
                        .filter(connector.config()::containsKey)
                        .forEach(key -> entry.put(field(key), connector.config().get(key)));
            } else {
                entry.put("config", new TreeMap<>(connector.config()));
            }
            entries.put(id.name(), entry);
        });
        return entries;
    }
}
