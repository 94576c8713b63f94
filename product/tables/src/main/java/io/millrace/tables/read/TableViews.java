package io.millrace.tables.read;

import io.millrace.metadata.state.StoredTable;
import io.millrace.sql.Engine;
import io.millrace.sql.TableUse;
import io.millrace.sql.syntax.SqlText;
import io.millrace.tables.TableException;
import io.millrace.tables.file.LiveFiles;
import io.millrace.tables.file.ParquetFiles;
import io.millrace.tables.file.TableFiles;
import java.util.List;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.StaticTableOperations;

/** Creates the view {@code iceberg.NAME} of a table, with the snapshot of its writer's last commit. */
public final class TableViews {
    private TableViews() {}

    /** Downloads the files of a table in a bucket, because DuckDB loads no extensions. */
    public static void create(Engine engine, String name, StoredTable entry) {
        if (!entry.hasCommit()) {
            throw TableException.stopped(
                    "The table " + name + " has no commit yet. See 'millrace table status " + name + "'.");
        }
        try (TableFiles files = TableFiles.open(entry.place())) {
            var table = new BaseTable(new StaticTableOperations(entry.metadataLocation(), files), name, _ -> {});
            List<FileScanTask> tasks = LiveFiles.of(table);
            if (tasks.stream()
                    .anyMatch(task -> !task.deletes().isEmpty() || task.file().format() != FileFormat.PARQUET)) {
                throw changed(name, "added delete files, or data files that are not Parquet");
            }
            String select = new ParquetFiles(engine, files)
                    .read(table.schema(), tasks.stream().map(FileScanTask::file).toList())
                    .orElseThrow(() -> changed(name, "renamed or replaced columns"));
            engine.execute("CREATE SCHEMA IF NOT EXISTS " + TableUse.ICEBERG_SCHEMA);
            engine.execute("CREATE OR REPLACE VIEW " + TableUse.ICEBERG_SCHEMA + '.' + SqlText.identifier(name) + " AS "
                    + select);
        }
    }

    private static TableException changed(String name, String change) {
        return TableException.stopped("Cannot read the table " + name + ", because another tool has " + change
                + ". Read it with Spark or pyiceberg, or let that tool rewrite its data files.");
    }
}
