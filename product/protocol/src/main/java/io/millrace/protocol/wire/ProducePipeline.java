package io.millrace.protocol.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongConsumer;

/** Keeps several produce requests in flight on one connection. Used by one thread. */
public final class ProducePipeline {
    private final WireConnection connection;
    private final int inFlightMax;
    private final Queue<LongConsumer> inFlight = new ArrayDeque<>();

    public ProducePipeline(WireConnection connection, int inFlightMax) {
        this.connection = connection;
        this.inFlightMax = inFlightMax;
    }

    /** Sends a request, and returns when there is room for the next one. The callback gets the base offset. */
    public void send(ByteBuffer request, LongConsumer acknowledged) throws IOException {
        connection.send(request);
        inFlight.add(acknowledged);
        receiveDownTo(inFlightMax - 1);
    }

    /** Waits for all acknowledgements. */
    public void flush() throws IOException {
        receiveDownTo(0);
    }

    private void receiveDownTo(int requests) throws IOException {
        while (inFlight.size() > requests) {
            inFlight.remove().accept(EncodedProduce.awaitAcknowledgement(connection));
        }
    }
}
