package io.millrace.tables.catalog;

import com.google.common.base.Ascii;
import io.millrace.api.table.TableCommit;
import io.millrace.api.table.TableList;
import io.millrace.metadata.state.StoredTable;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.kafka.common.Uuid;

/** Reads and replaces the entry of a table in the cluster. A table of an outside catalogue has one too, for its status. For one thread. */
public final class CatalogEntry {
    private final OperationClient operations;
    private final String name;
    private final String topic;
    private Optional<StoredTable> known = Optional.empty();

    private boolean hasWritten;

    public CatalogEntry(OperationClient operations, String name, String topic) {
        this.operations = operations;
        this.name = name;
        this.topic = topic;
    }

    String name() {
        return name;
    }

    /** @throws TableException if the entry that this process has written is gone. The writer must not bring a deleted table back */
    public Optional<StoredTable> refresh() {
        Optional<StoredTable> found = TableList.find(operations, name);
        if (found.isEmpty() && hasWritten) {
            throw TableException.replaced(
                    "The table " + name + " is no longer in the cluster's catalogue: it was deleted, or the clients"
                            + " have moved to another cluster. Run the command again to continue it with its files.");
        }
        if (found.isPresent() && !found.get().topic().equals(topic)) {
            throw TableException.invalid("The table " + name + " has the records of the topic '"
                    + found.get().topic() + "', not of '" + topic
                    + "'. Give the options with which it was created, or choose another name.");
        }
        known = found;
        return found;
    }

    /** The result of the last {@link #refresh} or change, if it has a commit. A first start that has failed does not fix the table's place. */
    Optional<StoredTable> committed() {
        return known.filter(StoredTable::hasCommit);
    }

    /** Takes the name, which also checks the permissions, before any file is written. */
    void reserve(StoredTable.Place place) {
        if (known.isEmpty()) {
            put(place, "", "", StoredTable.Totals.NONE, "");
        }
    }

    /** @param served the metadata for readers, or empty text */
    void point(StoredTable.Place place, String metadataLocation, String served, TableMetadata table) {
        Snapshot current = table.currentSnapshot();
        Map<String, String> summary = current == null ? Map.of() : current.summary();
        var totals = new StoredTable.Totals(
                PropertyUtil.propertyAsLong(summary, SnapshotSummary.TOTAL_RECORDS_PROP, 0),
                PropertyUtil.propertyAsLong(summary, SnapshotSummary.TOTAL_DATA_FILES_PROP, 0),
                PropertyUtil.propertyAsLong(summary, SnapshotSummary.TOTAL_FILE_SIZE_PROP, 0),
                table.propertyAsLong(TableKeys.DEAD_LETTERS, 0),
                current == null ? 0 : current.timestampMillis(),
                table.propertyAsLong(TableKeys.INTERVAL_MS, 0));
        put(
                place,
                metadataLocation,
                served,
                totals,
                known.map(StoredTable::problem).orElse(""));
    }

    /**
     * Tells {@code status}, {@code doctor} and the metrics why the table does not advance. It does nothing if the table has no entry.
     *
     * @param problem empty if the table works
     */
    public void report(String problem) {
        String shortened = Ascii.truncate(problem, TableCommit.PROBLEM_CHARS_MAX, "...");
        refresh()
                .filter(entry -> !entry.problem().equals(shortened))
                .ifPresent(entry -> put(
                        entry.place(), entry.metadataLocation(), TableCommit.KEEP_METADATA, entry.totals(), shortened));
    }

    private void put(
            StoredTable.Place place,
            String metadataLocation,
            String served,
            StoredTable.Totals totals,
            String problem) {
        var next = new StoredTable(
                Uuid.randomUuid().toString(),
                known.map(StoredTable::id).orElse(""),
                topic,
                "",
                place,
                metadataLocation,
                served,
                totals,
                problem);
        if (!operations.call(TableCommit.TYPE, new TableCommit(name, next)).isStored()) {
            throw new CommitFailedException("Another process has changed the table %s", name);
        }
        known = Optional.of(next.withMetadata(""));
        hasWritten = true;
    }
}
