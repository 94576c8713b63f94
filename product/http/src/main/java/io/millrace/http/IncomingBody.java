package io.millrace.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the body of one request to its handler. Owned by the event loop; any thread may call {@link #next} and {@link #whole}. */
final class IncomingBody implements HttpBody {
    private final HttpConnection connection;
    private @Nullable CompletableFuture<byte[]> wanted;
    private @Nullable IOException failure;
    private boolean complete;

    /** Set while the handler waits for the whole body. */
    private @Nullable Whole whole;

    private record Whole(ByteBuf bytes, boolean isReserved) {}

    IncomingBody(HttpConnection connection) {
        this.connection = connection;
    }

    @Override
    public CompletableFuture<byte[]> next() {
        return requestLater(null);
    }

    private CompletableFuture<byte[]> requestLater(@Nullable Whole target) {
        var result = new CompletableFuture<byte[]>();
        if (!connection.execute(() -> request(result, target))) {
            result.completeExceptionally(new IOException("The port is closed"));
        }
        return result;
    }

    private void request(CompletableFuture<byte[]> result, @Nullable Whole target) {
        if (failure != null) {
            result.completeExceptionally(failure);
        } else if (complete) {
            result.complete(new byte[0]);
        } else {
            wanted = result;
            whole = target;
            connection.advance();
        }
    }

    /** @param declaredBytes -1 if the size is unknown */
    CompletableFuture<byte[]> whole(long declaredBytes, int bytesMax, boolean isReserved) {
        if (declaredBytes > bytesMax) {
            return CompletableFuture.failedFuture(tooLarge(bytesMax));
        }
        int limit = declaredBytes < 0 ? bytesMax : (int) declaredBytes;
        Whole target = new Whole(Unpooled.buffer(isReserved && declaredBytes > 0 ? limit : 0, limit), isReserved);
        if (!connection.channel.eventLoop().inEventLoop()) {
            return requestLater(target);
        }
        var result = new CompletableFuture<byte[]>();
        request(result, target);
        return result;
    }

    private void collect(Whole target, ByteBuf content, CompletableFuture<byte[]> result) {
        ByteBuf bytes = target.bytes();
        if (content.readableBytes() > bytes.maxWritableBytes()) {
            fail(tooLarge(bytes.maxCapacity()));
        } else if (!target.isReserved() && !connection.tryHold(bytes.readableBytes() + content.readableBytes())) {
            fail(new HttpRefusalException(503, HttpAnswer.BUSY));
        } else {
            bytes.writeBytes(content);
            if (complete) {
                wanted = null;
                whole = null;
                connection.tryHold(0);
                result.complete(ByteBufUtil.getBytes(bytes, 0, bytes.readableBytes(), false));
            }
        }
    }

    private static HttpRefusalException tooLarge(int bytesMax) {
        return new HttpRefusalException(413, "The request is larger than " + bytesMax + " bytes");
    }

    boolean isWanted() {
        return wanted != null;
    }

    boolean isComplete() {
        return complete;
    }

    /** Discards the content unless the handler waits for it. */
    void accept(HttpContent content) {
        complete = content instanceof LastHttpContent;
        CompletableFuture<byte[]> piece = wanted;
        if (piece != null && (complete || content.content().isReadable())) {
            connection.progressed(content.content().readableBytes());
            if (whole != null) {
                collect(whole, content.content(), piece);
            } else {
                wanted = null;
                piece.complete(ByteBufUtil.getBytes(content.content()));
            }
        }
    }

    /** Fails the current read and all later ones. */
    void fail(IOException cause) {
        failure = cause;
        whole = null;
        if (wanted != null) {
            wanted.completeExceptionally(cause);
            wanted = null;
        }
    }
}
