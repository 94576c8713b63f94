package io.millrace.tables.run;

import io.millrace.system.UntrustedText;
import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import io.millrace.tables.file.TimePartitioning;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.Type;

/**
 * What the user has asked of a table.
 *
 * @param sql empty for all records and fields
 * @param decoders the options that name the decoders of keys and values
 * @param partitioning empty for that of the existing table, or else by day
 * @param columns the types that the user has chosen, by the path of the field
 */
public record TableSpec(
        String name,
        String topic,
        String sql,
        String decoders,
        Optional<TimePartitioning> partitioning,
        Map<String, Type> columns,
        Consent consent,
        Upkeep upkeep) {

    /**
     * What the user accepts.
     *
     * @param history the changes of a compacted topic as rows
     * @param undecodable dead letters also if a new table can decode no record
     */
    public record Consent(boolean history, boolean undecodable) {}

    /**
     * The times of the writer.
     *
     * @param retentionMs negative to keep all rows
     */
    public record Upkeep(long intervalMs, boolean maintains, long retentionMs, long keepSnapshotsMs) {}

    /** The properties of a new table. Appends merge manifests, and the catalogue forgets old metadata files. */
    Map<String, String> firstProperties() {
        Map<String, String> properties = new HashMap<>(properties(false));
        properties.put(TableProperties.FORMAT_VERSION, "2");
        properties.put(TableProperties.MANIFEST_MIN_MERGE_COUNT, "20");
        properties.put(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "10");
        properties.put(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");
        return properties;
    }

    /** @param isOnce whether the writer ends by itself */
    Map<String, String> properties(boolean isOnce) {
        return Map.of(
                TableKeys.NAME, name,
                TableKeys.TOPIC, topic,
                TableKeys.HAS_QUERY, String.valueOf(!sql.isEmpty()),
                TableKeys.DECODERS, decoders,
                TableKeys.INTERVAL_MS, Long.toString(isOnce ? 0 : upkeep.intervalMs()));
    }

    /** A query can change, but a forgotten one would add the fields that it masks. */
    void requireFitting(TableMetadata table) {
        if (!name.equals(table.property(TableKeys.NAME, "")) || !topic.equals(table.property(TableKeys.TOPIC, ""))) {
            throw TableException.invalid(
                    "There is another table in " + table.location() + ", which Millrace has not written as " + name
                            + " from the topic '" + topic + "'. Choose another name or --location.");
        }
        if (table.propertyAsBoolean(TableKeys.HAS_QUERY, false) == sql.isEmpty()) {
            throw TableException.invalid("The table " + name
                    + (sql.isEmpty()
                            ? " has the rows of a query. Give it again with --sql."
                            : " was created without --sql. Leave it out, or choose another name."));
        }
        String former = table.property(TableKeys.DECODERS, decoders);
        if (!former.equals(decoders) && table.propertyAsLong(TableKeys.ROWS, 0) > 0) {
            throw TableException.invalid("The table " + name + " was written with " + UntrustedText.oneLine(former)
                    + ". With other decoders, equal keys or values would differ between its rows. Give those options, or"
                    + " choose another name.");
        }
        Optional<TimePartitioning> present = TimePartitioning.of(table.spec());
        if (partitioning.isPresent() && !partitioning.equals(present)) {
            throw TableException.invalid(
                    "The table " + name + " has other partitions. Leave out --partition-by, or choose another name.");
        }
        if (upkeep.retentionMs() >= 0 && present.equals(Optional.of(TimePartitioning.NONE))) {
            throw TableException.invalid("--retention drops whole partitions, and the table " + name + " has none.");
        }
    }
}
