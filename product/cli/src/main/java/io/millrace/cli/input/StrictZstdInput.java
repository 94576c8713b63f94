package io.millrace.cli.input;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.millrace.system.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Decompresses all frames of zstd data. The library's own stream ends without an error if a later frame is cut off within its last buffer. */
final class StrictZstdInput extends BulkInputStream {
    private final InputStream in;
    private final ZstdDecompressCtx zstd = new ZstdDecompressCtx();
    private final byte[] piece;
    private final ByteBuffer packed;
    private final ByteBuffer plain;
    private boolean isInFrame;

    StrictZstdInput(InputStream in, int bufferBytes) {
        this.in = in;
        this.piece = new byte[bufferBytes];
        this.packed = ByteBuffer.allocateDirect(bufferBytes).flip();
        this.plain = ByteBuffer.allocateDirect(bufferBytes).flip();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (!plain.hasRemaining()) {
            // After a full buffer, the decoder can have more output without more input.
            boolean mayHaveOutput = isInFrame && plain.limit() == plain.capacity();
            if (!packed.hasRemaining() && !mayHaveOutput && !fill()) {
                return -1;
            }
            try {
                isInFrame = !zstd.decompressDirectByteBufferStream(plain.clear(), packed);
            } catch (ZstdException e) {
                throw new IOException(e.getMessage(), e);
            } finally {
                plain.flip();
            }
        }
        int count = Math.min(length, plain.remaining());
        plain.get(bytes, offset, count);
        return count;
    }

    private boolean fill() throws IOException {
        int count = in.read(piece);
        if (count < 0 && isInFrame) {
            throw new EOFException();
        }
        packed.clear().put(piece, 0, Math.max(0, count)).flip();
        return count >= 0;
    }

    @Override
    public void close() throws IOException {
        zstd.close();
        in.close();
    }
}
