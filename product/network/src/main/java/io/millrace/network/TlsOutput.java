package io.millrace.network;

import io.millrace.network.frame.LogSliceRegion;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.stream.ChunkedInput;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.io.IOException;

/**
 * Reads log slices into memory in pieces, as fast as the client reads, because TLS cannot encrypt what sendfile sends.
 * Passes on everything else. Owned by the event loop.
 */
final class TlsOutput extends ChunkedWriteHandler {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        super.write(context, message instanceof LogSliceRegion region ? new Pieces(region) : message, promise);
    }

    private static final class Pieces implements ChunkedInput<ByteBuf> {
        /** Together with the buffers of the socket, a slow client then holds about 100 KB. */
        private static final int PIECE_BYTES = 32 << 10;

        private final LogSliceRegion region;
        private int sent;
        private boolean closed;

        Pieces(LogSliceRegion region) {
            this.region = region;
        }

        @Override
        public ByteBuf readChunk(ByteBufAllocator allocator) throws IOException {
            ByteBuf piece = allocator.directBuffer(PIECE_BYTES, PIECE_BYTES);
            try {
                sent += region.read(sent, piece);
                return piece;
            } catch (IOException | RuntimeException e) {
                piece.release();
                throw e;
            }
        }

        /** Netty calls the variant with an allocator instead. */
        @Override
        @Deprecated
        public ByteBuf readChunk(ChannelHandlerContext context) {
            throw new UnsupportedOperationException("readChunk(ChannelHandlerContext)");
        }

        @Override
        public boolean isEndOfInput() {
            return sent == region.count();
        }

        /** Netty calls this once for each piece whose write fails. */
        @Override
        public void close() {
            if (!closed) {
                closed = true;
                region.release();
            }
        }

        @Override
        public long length() {
            return region.count();
        }

        @Override
        public long progress() {
            return sent;
        }
    }
}
