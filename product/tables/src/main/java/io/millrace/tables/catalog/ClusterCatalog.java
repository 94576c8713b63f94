package io.millrace.tables.catalog;

import io.millrace.metadata.state.StoredTable;
import io.millrace.tables.TableException;
import io.millrace.tables.TableKeys;
import io.millrace.tables.file.TableFiles;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A table in the cluster's own catalogue. The entry in the cluster decides which metadata file is current.
 *
 * <p>Two small files let another cluster continue the table, such as a standby after a failover. {@link #LATEST} names a recent metadata file, and
 * {@link #OWNER} the cluster that writes. A commit writes the first and then reads the second; a new cluster writes the second and then reads
 * the first. So the old cluster's commit fails, and it deletes nothing, unless the new cluster starts with that commit.
 */
public final class ClusterCatalog implements TableCatalog {
    private static final String LATEST = "metadata/millrace.latest";
    private static final String OWNER = "metadata/millrace.owner";

    private final CatalogEntry entry;
    private final StoredTable.Place place;
    private final TableFiles files;
    private final String clusterId;
    private @Nullable TableMetadata cached;

    public ClusterCatalog(CatalogEntry entry, StoredTable.Place place, TableFiles files, String clusterId) {
        this.entry = entry;
        this.place = place;
        this.files = files;
        this.clusterId = clusterId;
    }

    /** Returns true if any cluster has committed a table to these files. */
    public static boolean hasTable(TableFiles files) {
        return files.find(LATEST).isPresent();
    }

    @Override
    public Optional<TableMetadata> load() {
        entry.refresh();
        entry.committed()
                .filter(known -> !known.place().location().equals(place.location())
                        || !known.place().catalog().isEmpty())
                .ifPresent(known -> {
                    throw TableException.invalid("The table " + entry.name() + " is in "
                            + known.place().location()
                            + (known.place().catalog().isEmpty()
                                    ? ""
                                    : ", in the catalogue " + known.place().catalog())
                            + ". Give the options with which it was created, or choose another name.");
                });
        Optional<String> owner = current().flatMap(_ -> text(OWNER));
        if (owner.isPresent() && !clusterOf(owner.get()).equals(clusterId)) {
            throw notOwner(owner); // the new owner may have deleted the metadata file that this cluster knows
        }
        Optional<TableMetadata> table = current().or(() -> text(LATEST)).map(this::read);
        if (owner.isPresent()) {
            requireOwner(table.orElseThrow());
        }
        return table;
    }

    private Optional<String> current() {
        return entry.committed().map(StoredTable::metadataLocation);
    }

    private Optional<String> text(String key) {
        return files.find(key).map(bytes -> Utils.utf8(bytes).strip());
    }

    private TableMetadata read(String location) {
        if (cached == null || !cached.metadataFileLocation().equals(location)) {
            cached = TableMetadataParser.read(files, location);
        }
        return cached;
    }

    @Override
    public TableMetadata create(Schema schema, PartitionSpec spec, Map<String, String> properties) {
        return store(Optional.empty(), TableMetadata.newTableMetadata(schema, spec, place.location(), properties));
    }

    @Override
    public TableMetadata commit(TableMetadata base, TableMetadata changed) {
        return store(Optional.of(base.metadataFileLocation()), changed);
    }

    private TableMetadata store(Optional<String> base, TableMetadata draft) {
        TableMetadata changed = draft;
        if (current().isEmpty()) {
            changed = TableMetadata.buildFrom(draft)
                    .setProperties(Map.of(TableKeys.FIRST_BROKERS, draft.property(TableKeys.BROKERS, "")))
                    .build();
            entry.reserve(place);
            files.put(OWNER, Utils.utf8(ownerOf(changed) + '\n'));
        }
        if (!base.equals(current().or(() -> text(LATEST)))) {
            throw new CommitFailedException("Another process has changed the table %s", entry.name());
        }
        requireOwner(changed);
        String key = "metadata/" + TableFiles.ownName(changed, UUID.randomUUID()) + ".metadata.json";
        String json = TableMetadataParser.toJson(changed);
        files.put(key, Utils.utf8(json));
        entry.point(place, files.url(key), ServedMetadata.of(json), changed);
        files.put(LATEST, Utils.utf8(files.url(key) + '\n'));
        requireOwner(changed);
        cached = TableMetadata.buildFrom(changed)
                .withMetadataLocation(files.url(key))
                .discardChanges()
                .build();
        return cached;
    }

    /** The brokers distinguish a cluster from its copy, which has the same id. */
    private String ownerOf(TableMetadata table) {
        return (clusterId + '\n' + table.property(TableKeys.FIRST_BROKERS, "")).strip();
    }

    private static String clusterOf(String owner) {
        return owner.lines().findFirst().orElse("");
    }

    private void requireOwner(TableMetadata table) {
        Optional<String> owner = text(OWNER);
        if (!owner.equals(Optional.of(ownerOf(table)))) {
            throw notOwner(owner);
        }
    }

    private TableException notOwner(Optional<String> owner) {
        return TableException.stopped(owner.map(ClusterCatalog::clusterOf)
                        .map(other -> (other.equals(clusterId) ? "A copy of this cluster" : "The cluster " + other)
                                + " has taken over the files in ")
                        .orElse("The file " + OWNER + " is missing in ")
                + place.location() + ". To write the table from this cluster, run 'millrace table delete "
                + entry.name()
                + "', which keeps the files, and create it again with that --location.");
    }

    @Override
    public TableFiles files(TableMetadata table) {
        return files;
    }

    @Override
    public boolean removesSchemas() {
        return true;
    }

    @Override
    public void close() {
        files.close();
    }
}
