package io.millrace.quorum.ratis;

import java.util.concurrent.CompletableFuture;

/** Handles requests of brokers to the controller, such as heartbeats. See {@link RatisMetadataLog#sendToController}. */
public interface ControllerRequestHandler {
    /** Must not block. Also called on a broker that is not the controller any more, and then has to say so in the response. */
    CompletableFuture<byte[]> handle(byte[] request);
}
