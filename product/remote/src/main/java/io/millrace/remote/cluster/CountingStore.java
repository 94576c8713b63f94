package io.millrace.remote.cluster;

import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.IoSupplier;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the calls of an object store. The retries of the S3 client and the further pages of {@link #folders} do not count. */
public final class CountingStore implements ObjectStore {
    private record Kind(String name, LongAdder count, LongAdder errors) {
        Kind(String name) {
            this(name, new LongAdder(), new LongAdder());
        }
    }

    /**
     * Totals since the start.
     *
     * @param kind put, get, delete or list
     * @param errors a missing object is none
     */
    public record Requests(String kind, long count, long errors) {}

    private final ObjectStore store;
    private final Kind puts = new Kind("put");
    private final Kind gets = new Kind("get");
    private final Kind deletions = new Kind("delete");
    private final Kind listings = new Kind("list");

    public CountingStore(ObjectStore store) {
        this.store = store;
    }

    public List<Requests> requests() {
        return Stream.of(puts, gets, deletions, listings)
                .map(kind -> new Requests(
                        kind.name(), kind.count().sum(), kind.errors().sum()))
                .toList();
    }

    private static <T> T counted(Kind kind, IoSupplier<T> call) throws IOException {
        kind.count().increment();
        return watched(kind, call);
    }

    private static <T> T watched(Kind kind, IoSupplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (IOException e) {
            kind.errors().add(e instanceof MissingObjectException ? 0 : 1);
            throw e;
        }
    }

    @Override
    public String url() {
        return store.url();
    }

    @Override
    public void put(String key, long sizeInBytes, Content content) throws IOException {
        counted(puts, () -> {
            store.put(key, sizeInBytes, content);
            return key;
        });
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        return new FilterInputStream(counted(gets, () -> store.get(key, position, length))) {
            @Override
            public int read(byte[] bytes, int offset, int count) throws IOException {
                return watched(gets, () -> in.read(bytes, offset, count));
            }
        };
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        if (!keys.isEmpty()) {
            counted(deletions, () -> {
                store.delete(keys);
                return keys;
            });
        }
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        return counted(listings, () -> store.list(prefix, after));
    }

    @Override
    public List<String> folders(String prefix) throws IOException {
        return counted(listings, () -> store.folders(prefix));
    }

    @Override
    public void close() {
        store.close();
    }
}
