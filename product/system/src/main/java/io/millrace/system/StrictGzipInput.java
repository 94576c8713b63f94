package io.millrace.system;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses all members of gzip data. The JDK alone silently drops everything from a later member with an invalid header. */
public final class StrictGzipInput extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final Counting source;

    public StrictGzipInput(InputStream in, int bufferBytes) throws IOException {
        this(new Counting(in), bufferBytes);
    }

    private StrictGzipInput(Counting source, int bufferBytes) throws IOException {
        super(source, bufferBytes);
        this.source = source;
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        source.bytesAfterBuffer = 0;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        if (count < 0 && (source.bytesAfterBuffer + inf.getRemaining() > TRAILER_BYTES || source.read() >= 0)) {
            throw new ZipException("other bytes follow the compressed data");
        }
        return count;
    }

    private static final class Counting extends BulkInputStream {
        private final InputStream in;
        private long bytesAfterBuffer;

        Counting(InputStream in) {
            this.in = in;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = in.read(bytes, offset, length);
            bytesAfterBuffer += Math.max(0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
