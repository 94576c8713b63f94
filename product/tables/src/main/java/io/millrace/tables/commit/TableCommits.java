package io.millrace.tables.commit;

import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import io.millrace.tables.catalog.TableCatalog;
import io.millrace.tables.file.TableFiles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.jspecify.annotations.Nullable;

/**
 * Commits for one process. Each attempt checks that the table still has this writer and the offsets that it expects. After a failure, the
 * result is unknown, and the caller starts again with {@link #load} and {@link #claim}. For one thread.
 */
public final class TableCommits {
    private static final int ATTEMPTS_MAX = 5;

    private final TableCatalog catalog;
    private final String writer = UUID.randomUUID().toString();
    private @Nullable TableMetadata current;
    private TableProgress progress = TableProgress.NONE;
    private boolean hasClaimed;

    public TableCommits(TableCatalog catalog) {
        this.catalog = catalog;
    }

    /** @throws TableException if this process has had the table, and has lost it */
    public Optional<TableMetadata> load() {
        Optional<TableMetadata> found = catalog.load();
        boolean isOwn = found.filter(table -> writer.equals(table.property(TableKeys.WRITER, "")))
                .isPresent();
        if (hasClaimed && !isOwn) {
            throw TableException.replaced(
                    found.isEmpty()
                            ? "The table was dropped in its catalogue."
                            : "Another process writes the table now, so this one ends.");
        }
        hasClaimed = isOwn;
        current = found.orElse(null);
        return found;
    }

    /**
     * Returns the loss of the table if this process has lost it, and otherwise the failure. A new writer deletes the files of old snapshots, so
     * a writer that was suspended can fail at a missing file before it tries to commit.
     */
    public RuntimeException causeOf(RuntimeException failure) {
        if (hasClaimed && !(failure instanceof TableException)) {
            try {
                var _ = load();
            } catch (TableException lost) {
                lost.addSuppressed(failure);
                return lost;
            } catch (RuntimeException unknown) {
                failure.addSuppressed(unknown);
            }
        }
        return failure;
    }

    public boolean exists() {
        return current != null;
    }

    public boolean hasClaimed() {
        return hasClaimed;
    }

    public TableMetadata current() {
        return Objects.requireNonNull(current);
    }

    public TableProgress progress() {
        return progress;
    }

    public TableFiles files() {
        return catalog.files(current());
    }

    public boolean removesSchemas() {
        return catalog.removesSchemas();
    }

    /** For reading the current state. */
    public Table table() {
        return new MetadataDraft(current(), files()).table();
    }

    public void create(Schema schema, PartitionSpec spec, Map<String, String> properties) {
        current = catalog.create(schema, spec, properties);
    }

    /**
     * Makes this process the writer. The claim is an empty snapshot, because that is all that a REST catalogue compares. So it also makes every
     * earlier commit fail that is still on its way.
     *
     * @param start follows from the offsets of the loaded table
     */
    public void claim(TableProgress start, Map<String, String> properties) {
        progress = TableProgress.of(current());
        commit(table -> {
            snapshot(table, table.newFastAppend(), start);
            UpdateProperties update = table.updateProperties().set(TableKeys.WRITER, writer);
            properties.forEach(update::set);
            update.commit();
        });
        hasClaimed = true;
        progress = start;
    }

    /** Claims the table at the offsets that it has now, which ends a writer that commits faster than this process can check the topic. */
    public void takeOver(Map<String, String> properties) {
        for (int attempt = 1; ; attempt++) {
            TableMetadata table =
                    load().orElseThrow(() -> new CommitFailedException("The table was dropped in its catalogue"));
            try {
                claim(TableProgress.of(table), properties);
                return;
            } catch (CommitFailedException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** @throws CommitFailedException if another tool has rolled the table back */
    public void refresh() {
        if (!load().map(TableProgress::of).equals(Optional.of(progress))) {
            throw new CommitFailedException("The table has other offsets than this process expects");
        }
    }

    /** Gives the table new columns. It is a commit of its own, so that the ids in data files are never those of other columns. */
    public void addColumns(Schema base, Schema grown) {
        Consumer<TableMetadata> requireBase = table -> {
            if (!table.schema().sameSchema(base)) {
                throw new CommitFailedException("Another tool has changed the columns of the table");
            }
        };
        requireBase.accept(current());
        int lastId = current().lastColumnId();
        if (!grown.sameSchema(base)) {
            commitDraft(draft -> {
                requireBase.accept(draft.current());
                if (draft.current().lastColumnId() != lastId) {
                    throw new CommitFailedException("Another tool has added and dropped columns of the table");
                }
                draft.commit(
                        draft.current(),
                        TableMetadata.buildFrom(draft.current())
                                .setCurrentSchema(grown, Math.max(lastId, grown.highestFieldId()))
                                .build());
            });
        }
    }

    /** Adds the rows of the records between the present progress and another. */
    public void append(List<DataFile> files, TableProgress reached) {
        commit(table -> {
            AppendFiles append = table.newAppend();
            files.forEach(append::appendFile);
            snapshot(table, append, reached);
        });
        progress = reached;
    }

    /** Commits a snapshot that adds no records. */
    public void rearrange(Function<Table, SnapshotUpdate<?>> update) {
        commit(table -> snapshot(table, update.apply(table), progress));
    }

    private static void snapshot(Table table, SnapshotUpdate<?> update, TableProgress reached) {
        Map<String, String> fields = reached.fields();
        fields.forEach(update::set);
        update.commit();
        UpdateProperties properties = table.updateProperties()
                .set(TableKeys.ROWS, Long.toString(TableProgress.rows(table.currentSnapshot())));
        fields.forEach(properties::set);
        properties.commit();
    }

    /** @param change runs for each attempt, on the metadata of that attempt */
    public void commit(Consumer<Table> change) {
        commitDraft(draft -> change.accept(draft.table()));
    }

    private void commitDraft(Consumer<MetadataDraft> change) {
        for (int attempt = 1; ; attempt++) {
            var draft = new MetadataDraft(current(), files());
            change.accept(draft);
            if (draft.current().changes().isEmpty()) {
                return;
            }
            try {
                current = catalog.commit(current(), draft.current());
                return;
            } catch (CommitFailedException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
                refresh();
            }
        }
    }
}
