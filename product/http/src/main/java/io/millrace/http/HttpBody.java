package io.millrace.http;

import java.util.concurrent.CompletableFuture;

/** The streamed body of a request or response. The receiver asks for one piece at a time, so a slow receiver slows down the sender. */
public interface HttpBody {
    /** Returns the next piece, or an empty one at the end. Never blocks. Not to be called before the previous piece has arrived. */
    CompletableFuture<byte[]> next();
}
