package io.millrace.network.frame;

import io.millrace.storage.LogSlice;
import io.millrace.system.OsError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.unix.Errors;
import java.io.EOFException;
import java.io.IOException;
import java.util.Set;

/**
 * A log slice that is sent with sendfile. Releases the slice instead of closing its file, which other slices may share.
 */
final class LogSliceRegion extends DefaultFileRegion {

    /** The numbers of {@link OsError#FILE_FAULT}. */
    private static final Set<Integer> FILE_ERROR_NUMBERS = Set.of(5, 117, 19, 116, 121);

    private final LogSlice slice;

    LogSliceRegion(LogSlice slice) {
        super(slice.channel(), slice.position(), slice.sizeInBytes());
        this.slice = slice;
    }

    /**
     * Copies a part of the slice into a buffer, for connections that cannot use sendfile.
     *
     * @param position in the slice
     * @return the number of bytes copied: as many as the buffer takes or the slice still has
     */
    int read(int position, ByteBuf into) throws IOException {
        int size = Math.min(into.writableBytes(), slice.sizeInBytes() - position);
        int read = slice.copyTo(into.internalNioBuffer(into.writerIndex(), size), position);
        if (read <= 0) {
            throw new EOFException(
                    "The segment file ends " + (slice.sizeInBytes() - position) + " bytes before the end of the slice");
        }
        into.writerIndex(into.writerIndex() + read);
        return read;
    }

    /** Reports a failed transfer to the log directory if the file caused it, not the socket. */
    void transferFailed(Throwable cause) {
        if (cause instanceof IOException failure && isFileError(failure)) {
            slice.failedToRead(failure);
        }
    }

    /** Exceptions of the epoll transport have an error number, those of the JDK only a message. */
    private static boolean isFileError(IOException failure) {
        if (failure instanceof Errors.NativeIoException numbered) {
            return FILE_ERROR_NUMBERS.contains(-numbered.expectedErr());
        }
        return OsError.of(failure) == OsError.FILE_FAULT;
    }

    @Override
    protected void deallocate() {
        slice.release();
    }
}
