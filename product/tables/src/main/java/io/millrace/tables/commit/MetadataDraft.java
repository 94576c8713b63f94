package io.millrace.tables.commit;

import io.millrace.tables.TableKeys;
import io.millrace.tables.file.TableFiles;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.apache.kafka.common.utils.Utils;

/** Collects the changes of Iceberg's operations in memory. So they have one fixed base, and Iceberg never repeats them on another. */
final class MetadataDraft implements TableOperations {
    private final TableFiles files;
    private TableMetadata current;

    MetadataDraft(TableMetadata base, TableFiles files) {
        this.current = base;
        this.files = files;
    }

    Table table() {
        return new BaseTable(this, current.property(TableKeys.NAME, ""), _ -> {});
    }

    @Override
    public TableMetadata current() {
        return current;
    }

    @Override
    public TableMetadata refresh() {
        return current;
    }

    @Override
    public void commit(TableMetadata base, TableMetadata changed) {
        current = changed;
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        return files.url("metadata/" + TableFiles.ownName(current, UUID.nameUUIDFromBytes(Utils.utf8(name)))
                + name.substring(name.lastIndexOf('.')));
    }

    @Override
    public LocationProvider locationProvider() {
        return LocationProviders.locationsFor(current.location(), Map.of());
    }
}
