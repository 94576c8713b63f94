package io.millrace.remote.restore;

import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Crc32c;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;

/** Collects chunks or pages in objects of some megabytes, so that thousands of partitions need few requests. Used by one thread. */
public final class PackWriter {
    private static final int PACK_BYTES = 8 << 20;
    private static final int UPLOADS_MAX = 2;
    private static final byte[] HEADER = ByteBuffer.allocate(PointFormatV1.PACK_HEADER_BYTES)
            .putInt(PointFormatV1.PACK_MAGIC)
            .putInt(PointFormatV1.VERSION)
            .array();

    private final ObjectStore store;
    private final Supplier<String> newKey;
    private final Executor uploader;
    private final UnaryOperator<InputStream> throttle;
    private final Queue<FutureTask<Long>> uploads = new ArrayDeque<>();
    private final List<byte[]> parts = new ArrayList<>();
    private String key = "";
    private long size;
    private long uploadedBytes;

    /**
     * @param uploader runs the uploads, two at a time
     * @param throttle wraps the bytes of each upload
     */
    public PackWriter(
            ObjectStore store, PointKeys keys, long number, Executor uploader, UnaryOperator<InputStream> throttle) {
        this.store = store;
        this.newKey = () -> keys.newPack(number);
        this.uploader = uploader;
        this.throttle = throttle;
    }

    /** Returns where the bytes are after {@link #finish}. */
    public ObjectRange add(byte[] bytes) throws IOException {
        if (parts.isEmpty()) {
            key = newKey.get();
            parts.add(HEADER);
            size = HEADER.length;
        }
        ObjectRange range = new ObjectRange(key, size, bytes.length, Crc32c.of(bytes));
        parts.add(bytes);
        size += bytes.length;
        if (size >= PACK_BYTES) {
            upload();
        }
        return range;
    }

    /** Waits until all packs are in the store, and returns their size. */
    public long finish() throws IOException {
        if (!parts.isEmpty()) {
            upload();
        }
        awaitUploads(0);
        return uploadedBytes;
    }

    private void upload() throws IOException {
        awaitUploads(UPLOADS_MAX - 1);
        String packKey = key;
        long packSize = size;
        List<byte[]> contents = List.copyOf(parts);
        parts.clear();
        FutureTask<Long> upload = new FutureTask<>(() -> {
            store.put(
                    packKey,
                    packSize,
                    () -> throttle.apply(new SequenceInputStream(Collections.enumeration(
                            contents.stream().map(ByteArrayInputStream::new).toList()))));
            return packSize;
        });
        uploads.add(upload);
        uploader.execute(upload);
    }

    private void awaitUploads(int remaining) throws IOException {
        try {
            while (uploads.size() > remaining) {
                uploadedBytes += uploads.remove().get();
            }
        } catch (ExecutionException e) {
            throw new IOException(Errors.maybeUnwrapException(e).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while uploading to " + store.url());
        }
    }
}
