package io.millrace.network.frame;

import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes of all client connections since startup. Safe for any thread. */
public final class NetworkTraffic {
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();

    public NetworkTraffic() {}

    public void received(int bytes) {
        received.add(bytes);
    }

    void sent(int bytes) {
        sent.add(bytes);
    }

    public long receivedBytes() {
        return received.sum();
    }

    /** Bytes passed to sockets, whether or not the clients received them. */
    public long sentBytes() {
        return sent.sum();
    }
}
