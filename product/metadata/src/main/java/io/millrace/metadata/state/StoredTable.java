package io.millrace.metadata.state;

/**
 * The entry of an Iceberg table in the cluster's catalogue. Brokers never open its files.
 *
 * @param owner the principal that has created the entry. The broker sets it
 * @param metadataLocation the current metadata file; empty before the first commit
 * @param metadata the JSON that readers get, compressed with gzip, in base64. Empty for a table of an outside catalogue
 * @param problem the reason why the writer has stopped or retries; empty if there is none
 */
public record StoredTable(
        String id,
        String replaces,
        String topic,
        String owner,
        Place place,
        String metadataLocation,
        String metadata,
        Totals totals,
        String problem)
        implements Successor {
    public static final int METADATA_CHARS_MAX = 96 << 10;

    /** The limit for the metadata without compression. */
    public static final int JSON_BYTES_MAX = 2 << 20;

    /**
     * The addresses of a table. Those that do not apply are empty.
     *
     * @param location {@code s3://BUCKET/PREFIX} or {@code file:///DIRECTORY}, without escapes
     * @param catalog the URL of an outside catalogue, and after a space the table's name in it
     */
    public record Place(String location, String endpoint, String region, boolean pathStyle, String catalog) {
        public Place at(String other) {
            return new Place(other, endpoint, region, pathStyle, catalog);
        }
    }

    /**
     * The contents of the current snapshot, and the records that are dead letters instead of rows.
     *
     * @param intervalMs the time between the commits of the last writer, or 0 if it ends by itself
     */
    public record Totals(long rows, long files, long bytes, long deadLetters, long committedMs, long intervalMs) {
        public static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0);
    }

    public boolean hasCommit() {
        return !metadataLocation.isEmpty();
    }

    public StoredTable withMetadata(String other) {
        return new StoredTable(id, replaces, topic, owner, place, metadataLocation, other, totals, problem);
    }

    public StoredTable withOwner(String other) {
        return new StoredTable(id, replaces, topic, other, place, metadataLocation, metadata, totals, problem);
    }
}
