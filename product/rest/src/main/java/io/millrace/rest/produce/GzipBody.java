package io.millrace.rest.produce;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses a whole body. The JDK alone silently drops everything from a later member with an invalid header. */
final class GzipBody extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private int bytesAfterBuffer;

    GzipBody(byte[] body, int bufferBytes) throws IOException {
        super(new ByteArrayInputStream(body), bufferBytes);
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        bytesAfterBuffer = in.available();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        int unread = bytesAfterBuffer + inf.getRemaining() - TRAILER_BYTES;
        if (count < 0 && unread > 0) {
            throw new ZipException(unread + " bytes follow the compressed data");
        }
        return count;
    }
}
