package io.millrace.remote.store;

import io.millrace.system.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.ContentStreamProvider;

/**
 * The content of one upload, which the SDK opens for each attempt. If the content fails or has another size, the upload ends before its
 * last byte, so that the server stores nothing. Used by one thread.
 */
final class UploadBody implements ContentStreamProvider, AutoCloseable {
    private final ObjectStore.Content content;
    private final long sizeInBytes;
    private InputStream current = InputStream.nullInputStream();
    private @Nullable Exception failure;

    UploadBody(ObjectStore.Content content, long sizeInBytes) {
        this.content = content;
        this.sizeInBytes = sizeInBytes;
    }

    /** Returns the failure of the content, if that has ended the upload. */
    Optional<Exception> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public InputStream newStream() {
        try {
            current.close();
            current = content.open();
            requireEndAt(0);
            return new Checked();
        } catch (IOException | RuntimeException e) {
            throw failed(e);
        }
    }

    private void requireEndAt(long position) throws IOException {
        if (position > sizeInBytes || (position == sizeInBytes && current.read() >= 0)) {
            throw new IOException("the content has more than " + sizeInBytes + " bytes");
        }
    }

    /** Without a cause, because the SDK would retry an IOException. */
    private NonRetryableException failed(Exception cause) {
        failure = cause;
        return NonRetryableException.create("Cannot read the content");
    }

    @Override
    public void close() throws IOException {
        current.close();
    }

    private final class Checked extends BulkInputStream {
        private long position;

        @Override
        public int read(byte[] bytes, int offset, int length) {
            try {
                int count = position == sizeInBytes ? -1 : current.read(bytes, offset, length);
                if (count >= 0) {
                    position += count;
                    requireEndAt(position);
                } else if (position < sizeInBytes) {
                    throw new IOException("the content has " + position + " bytes instead of " + sizeInBytes);
                }
                return count;
            } catch (IOException | RuntimeException e) {
                throw failed(e);
            }
        }
    }
}
