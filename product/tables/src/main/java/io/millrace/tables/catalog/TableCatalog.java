package io.millrace.tables.catalog;

import io.millrace.tables.file.TableFiles;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;

/** The place of one table in a catalogue. After any failure of a change, its result is unknown. For one thread. */
public interface TableCatalog extends AutoCloseable {
    /** Changes nothing. */
    Optional<TableMetadata> load();

    /** Creates the table without a snapshot. */
    TableMetadata create(Schema schema, PartitionSpec spec, Map<String, String> properties);

    /**
     * Returns the metadata that the table has with this change.
     *
     * @param base the last result of this catalogue
     * @throws CommitFailedException if the table's current snapshot is no longer that of the base
     */
    TableMetadata commit(TableMetadata base, TableMetadata changed);

    TableFiles files(TableMetadata table);

    /** Not all outside catalogues can remove unused schemas. */
    boolean removesSchemas();

    @Override
    void close();
}
