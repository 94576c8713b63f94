package io.millrace.tables.file;

import io.millrace.metadata.state.StoredTable;
import io.millrace.remote.store.DirectoryObjectStore;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.store.StoreLocation;
import io.millrace.tables.TableException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.kafka.common.utils.Utils;

/** The files below the location of one table. Iceberg's metadata files pass through memory. A failure is an {@link UncheckedIOException}. */
public final class TableFiles implements FileIO {
    public static final String DIRECTORY_SCHEME = "file://";

    private static final int PREFIX_CHARS = 14;

    @Serial
    private static final long serialVersionUID = 1;

    private final String location;
    private final transient ObjectStore store;

    public TableFiles(String location, ObjectStore store) {
        this.location = location.replaceFirst("/+$", "");
        this.store = store;
    }

    /** Does not contact the store. */
    public static TableFiles open(StoredTable.Place place) {
        String location = place.location().replaceFirst("/+$", "");
        if (location.startsWith("file:")) {
            return new TableFiles(location, new DirectoryObjectStore(path(location)));
        }
        if (!location.startsWith("s3://")) {
            throw TableException.invalid(
                    "The table is in " + location + ", but Millrace writes only to s3:// and file://.");
        }
        Optional<String> endpoint = Optional.of(place.endpoint()).filter(text -> !text.isEmpty());
        Optional<String> region = Optional.of(place.region()).filter(text -> !text.isEmpty());
        return new TableFiles(location, new StoreLocation(location, endpoint, region, place.pathStyle()).open());
    }

    private static Path path(String url) {
        return Path.of(url.replaceFirst("^file:(//)?", ""));
    }

    /** The start of the name of every file that Millrace writes for a table. */
    private static String ownPrefix(TableMetadata table) {
        return UUID.nameUUIDFromBytes(Utils.utf8("millrace " + table.uuid()))
                .toString()
                .substring(0, PREFIX_CHARS);
    }

    /** Returns a name by which a sweep knows the file as its own. It looks like a UUID, because table buckets refuse other names. */
    public static String ownName(TableMetadata table, UUID unique) {
        return ownPrefix(table) + unique.toString().substring(PREFIX_CHARS);
    }

    public String url(String key) {
        return location + '/' + key;
    }

    public boolean contains(String url) {
        return url.startsWith(location + '/');
    }

    private String key(String url) {
        if (!contains(url)) {
            throw TableException.stopped(
                    "The table has the file " + url + ", which is outside its location " + location + '.');
        }
        return url.substring(location.length() + 1);
    }

    public Optional<byte[]> find(String key) {
        try (InputStream in = store.get(key, 0, Integer.MAX_VALUE)) {
            return Optional.of(in.readAllBytes());
        } catch (MissingObjectException absent) {
            return Optional.empty();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public void put(String key, byte[] content) {
        try {
            store.put(key, content);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void upload(String key, Path file) {
        try {
            store.put(key, Files.size(file), () -> Files.newInputStream(file));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns a local file with the content. It is a copy in the directory, unless the table is local. */
    Path local(DataFile file, Path directory) {
        String key = key(file.location());
        if (location.startsWith("file:")) {
            return path(location).resolve(key);
        }
        Path copy = directory.resolve(UUID.randomUUID() + ".parquet");
        try (InputStream in = store.get(key, 0, file.fileSizeInBytes())) {
            Files.copy(in, copy);
            return copy;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Returns the keys of the files that Millrace has written for this table. */
    public List<String> listOwn(TableMetadata table) {
        List<String> keys = new ArrayList<>();
        try {
            for (String folder : List.of("data/", "metadata/")) {
                String prefix = folder + ownPrefix(table);
                for (var page = store.list(prefix, "");
                        !page.isEmpty();
                        page = store.list(prefix, page.getLast().key())) {
                    page.forEach(object -> keys.add(object.key()));
                }
            }
        } catch (IOException e) {
            throw failure(e);
        }
        return keys;
    }

    public void delete(List<String> keys) {
        try {
            store.delete(keys);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static UncheckedIOException failure(IOException cause) {
        return new UncheckedIOException(cause.getMessage(), cause);
    }

    @Override
    public InputFile newInputFile(String url) {
        return new InMemoryInputFile(
                url,
                find(key(url))
                        .orElseThrow(
                                () -> failure(
                                        new IOException(
                                                "The file " + url
                                                        + " is missing. If the table is in a directory, this machine needs the same one as its writer"))));
    }

    @Override
    public OutputFile newOutputFile(String url) {
        return new PendingObject(url);
    }

    /** Iceberg deletes the files of a commit that it takes for failed. That commit may have succeeded, so they stay until a sweep. */
    @Override
    public void deleteFile(String url) {}

    @Override
    public void close() {
        store.close();
    }

    /** A file that is stored when its stream is closed. */
    private final class PendingObject implements OutputFile {
        private final String url;

        PendingObject(String url) {
            this.url = url;
        }

        @Override
        public PositionOutputStream create() {
            return new PositionOutputStream() {
                private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                private boolean isStored;

                @Override
                public long getPos() {
                    return bytes.size();
                }

                @Override
                public void write(int value) {
                    bytes.write(value);
                }

                @Override
                public void write(byte[] source, int start, int length) {
                    bytes.write(source, start, length);
                }

                @Override
                public void close() {
                    if (!isStored) {
                        put(key(url), bytes.toByteArray());
                        isStored = true;
                    }
                }
            };
        }

        @Override
        public PositionOutputStream createOrOverwrite() {
            return create();
        }

        @Override
        public String location() {
            return url;
        }

        @Override
        public InputFile toInputFile() {
            return newInputFile(url);
        }
    }
}
