package io.millrace.tables.file;

import com.google.common.collect.ImmutableList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;

/** Lists the data files of a table's current snapshot. */
public final class LiveFiles {
    private LiveFiles() {}

    public static List<FileScanTask> of(Table table) {
        try (var tasks = table.newScan().planFiles()) {
            return ImmutableList.copyOf(tasks);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the manifests of the table: " + e.getMessage(), e);
        }
    }
}
