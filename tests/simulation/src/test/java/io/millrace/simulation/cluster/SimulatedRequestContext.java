package io.millrace.simulation.cluster;

import io.millrace.broker.api.RequestContext;
import io.millrace.protocol.RequestHeader;
import io.millrace.security.acl.ClientAccess;
import io.millrace.simulation.runtime.Pipe;
import io.millrace.simulation.runtime.SimulatedEventLoop;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;

/** The context of a request on a {@link ServerConnection}. */
record SimulatedRequestContext(Broker broker, SimulatedEventLoop eventLoop, Pipe responses, RequestHeader header)
        implements RequestContext {
    @Override
    public short apiVersion() {
        return header.apiVersion();
    }

    @Override
    public String clientId() {
        return header.clientId();
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public ClientAccess access() {
        return ClientAccess.UNRESTRICTED;
    }

    @Override
    public boolean mayBeBroker() {
        return true;
    }

    @Override
    public int fetchBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean mayChangePartitions(int count, boolean strict) {
        return true;
    }

    @Override
    public String listenerName() {
        return Broker.LISTENER;
    }

    @Override
    public String connectionId() {
        return Integer.toString(System.identityHashCode(eventLoop));
    }

    @Override
    public boolean connected() {
        // Share sessions end with their connection. A Fetch of a client that has gone waits as if the broker had not
        // noticed.
        return !broker.process().hasEnded() && (header.key() == ApiKeys.FETCH || !responses.isClosed());
    }

    @Override
    public Executor blocking() {
        return broker.process().blocking();
    }

    @Override
    public long nowMs() {
        return broker.process().clock().nowMs();
    }

    @Override
    public long nanoTime() {
        return broker.process().clock().nanoTime();
    }

    @Override
    public void retainBody() {
        // The body is on the heap.
    }

    @Override
    public void releaseBody() {
        // The body is on the heap.
    }
}
