package io.millrace.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Passes the body of one request to its handler. Owned by the event loop; any thread may call {@link #next} and {@link #whole}. */
final class IncomingBody implements HttpBody {
    private final HttpConnection connection;
    private @Nullable CompletableFuture<byte[]> wanted;
    private @Nullable IOException failure;
    private boolean complete;

    IncomingBody(HttpConnection connection) {
        this.connection = connection;
    }

    @Override
    public CompletableFuture<byte[]> next() {
        var piece = new CompletableFuture<byte[]>();
        if (!connection.execute(() -> request(piece))) {
            piece.completeExceptionally(new IOException("The port is closed"));
        }
        return piece;
    }

    private void request(CompletableFuture<byte[]> piece) {
        if (failure != null) {
            piece.completeExceptionally(failure);
        } else if (complete) {
            piece.complete(new byte[0]);
        } else {
            wanted = piece;
            connection.advance();
        }
    }

    CompletableFuture<byte[]> whole(long declaredBytes, int bytesMax) {
        var whole = new CompletableFuture<byte[]>();
        if (declaredBytes > bytesMax) {
            whole.completeExceptionally(tooLarge(bytesMax));
        } else {
            collect(new ByteArrayOutputStream(), bytesMax, whole);
        }
        return whole;
    }

    private void collect(ByteArrayOutputStream bytes, int bytesMax, CompletableFuture<byte[]> whole) {
        var _ = next().thenAcceptAsync(
                        piece -> {
                            bytes.writeBytes(piece);
                            if (failure != null) {
                                whole.completeExceptionally(failure);
                            } else if (bytes.size() > bytesMax) {
                                whole.completeExceptionally(tooLarge(bytesMax));
                            } else if (!connection.tryHold(bytes.size())) {
                                whole.completeExceptionally(new HttpRefusalException(503, HttpAnswer.BUSY));
                            } else if (complete) {
                                connection.tryHold(0);
                                whole.complete(bytes.toByteArray());
                            } else {
                                collect(bytes, bytesMax, whole);
                            }
                        },
                        connection::execute)
                .exceptionally(cause -> {
                    whole.completeExceptionally(cause);
                    return null;
                });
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
            wanted = null;
            connection.progressed(content.content().readableBytes());
            piece.complete(ByteBufUtil.getBytes(content.content()));
        }
    }

    /** Fails the current read and all later ones. */
    void fail(IOException cause) {
        failure = cause;
        if (wanted != null) {
            wanted.completeExceptionally(cause);
            wanted = null;
        }
    }
}
