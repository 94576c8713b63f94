package io.millrace.tables.catalog;

import io.millrace.metadata.state.StoredTable;
import io.millrace.tables.TableException;
import io.millrace.tables.file.TableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.auth.AuthProperties;
import org.apache.iceberg.rest.auth.OAuth2Properties;
import org.jspecify.annotations.Nullable;

/** A table in a catalogue with Iceberg's REST protocol. The cluster's entry follows each commit, for the status and for SQL. */
public final class OutsideCatalog implements TableCatalog {
    private final CatalogEntry entry;
    private final StoredTable.Place place;
    private final TableIdentifier id;
    private final RESTCatalog catalog = new RESTCatalog();
    private @Nullable TableOperations operations;
    private @Nullable TableFiles files;

    /**
     * @param place without a location, the catalogue chooses one
     * @param properties those of Iceberg's REST client, such as {@code credential} and {@code warehouse}
     */
    public OutsideCatalog(
            CatalogEntry entry, StoredTable.Place place, String url, String namespace, Map<String, String> properties) {
        this.entry = entry;
        this.id = TableIdentifier.of(Namespace.of(namespace.split("\\.", -1)), entry.name());
        this.place = new StoredTable.Place(
                place.location(), place.endpoint(), place.region(), place.pathStyle(), url + ' ' + id);
        Map<String, String> all = new HashMap<>(properties);
        all.put(CatalogProperties.URI, url);
        all.put(
                CatalogProperties.FILE_IO_IMPL,
                InMemoryFileIO.class.getName()); // never used: all files go through TableFiles
        all.put("rest-metrics-reporting-enabled", "false");
        all.putIfAbsent("rest.client.connection-timeout-ms", "10000");
        all.putIfAbsent("rest.client.socket-timeout-ms", "60000");
        if (all.containsKey(OAuth2Properties.CREDENTIAL)) {
            // Iceberg would renew its token by an exchange, which an OAuth server need not offer.
            all.putIfAbsent(OAuth2Properties.TOKEN_EXCHANGE_ENABLED, "false");
        }
        if ("true".equalsIgnoreCase(all.remove("rest.sigv4-enabled"))
                || "sigv4".equalsIgnoreCase(all.get(AuthProperties.AUTH_TYPE))) {
            all.put(AuthProperties.AUTH_TYPE, SignedRequests.class.getName());
        }
        catalog.initialize("millrace", all);
    }

    @Override
    public Optional<TableMetadata> load() {
        entry.refresh();
        entry.committed()
                .filter(known -> !known.place().catalog().equals(place.catalog()))
                .ifPresent(known -> {
                    throw TableException.invalid("The table " + entry.name() + " is in "
                            + (known.place().catalog().isEmpty()
                                    ? "the cluster's own catalogue"
                                    : "the catalogue " + known.place().catalog())
                            + ". Give the options with which it was created, or choose another name.");
                });
        try {
            return Optional.of(use(catalog.loadTable(id)));
        } catch (NoSuchTableException | NoSuchNamespaceException absent) {
            return Optional.empty();
        }
    }

    private TableMetadata use(Table table) {
        operations = ((HasTableOperations) table).operations();
        return operations.current();
    }

    @Override
    public TableMetadata create(Schema schema, PartitionSpec spec, Map<String, String> properties) {
        entry.reserve(place);
        if (!catalog.namespaceExists(id.namespace())) {
            catalog.createNamespace(id.namespace());
        }
        return use(catalog.buildTable(id, schema)
                .withPartitionSpec(spec)
                .withLocation(place.location().isEmpty() ? null : place.location())
                .withProperties(properties)
                .create());
    }

    @Override
    public TableMetadata commit(TableMetadata base, TableMetadata changed) {
        entry.reserve(place.at(base.location()));
        TableOperations table = Objects.requireNonNull(operations);
        table.commit(base, changed);
        TableMetadata committed = table.current();
        entry.refresh();
        entry.point(
                place.at(committed.location()), Objects.toString(committed.metadataFileLocation(), ""), "", committed);
        return committed;
    }

    @Override
    public TableFiles files(TableMetadata table) {
        if (files == null) {
            files = TableFiles.open(place.at(table.location()));
        }
        return files;
    }

    @Override
    public boolean removesSchemas() {
        return false;
    }

    @Override
    public void close() {
        if (files != null) {
            files.close();
        }
        try {
            catalog.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot close the connection to the catalogue: " + e.getMessage(), e);
        }
    }
}
