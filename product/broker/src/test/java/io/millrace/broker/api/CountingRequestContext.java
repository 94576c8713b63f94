package io.millrace.broker.api;

import io.millrace.security.acl.ClientAccess;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A request context that counts the references to the buffer of the request. */
public final class CountingRequestContext implements RequestContext {
    private @Nullable Executor blocking;
    private final BrokerFixture broker;
    private final short apiVersion;
    private final String clientId;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile boolean mayBeBroker = true;

    public CountingRequestContext(BrokerFixture broker, short apiVersion, String clientId) {
        this.broker = broker;
        this.apiVersion = apiVersion;
        this.clientId = clientId;
    }

    public int references() {
        return references.get();
    }

    /** Makes the client one that has not proven to be a broker. */
    public CountingRequestContext asClient() {
        mayBeBroker = false;
        return this;
    }

    @Override
    public boolean mayBeBroker() {
        return mayBeBroker;
    }

    @Override
    public short apiVersion() {
        return apiVersion;
    }

    @Override
    public String clientId() {
        return clientId;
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
    public int fetchBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public boolean mayChangePartitions(int count, boolean strict) {
        return true;
    }

    @Override
    public String listenerName() {
        return TestCluster.LISTENER;
    }

    @Override
    public String connectionId() {
        return "test-connection";
    }

    @Override
    public boolean connected() {
        return true;
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return broker.eventLoop;
    }

    @Override
    public Executor blocking() {
        return blocking == null ? broker.blocking : blocking;
    }

    public CountingRequestContext withBlocking(Executor instead) {
        blocking = instead;
        return this;
    }

    @Override
    public void retainBody() {
        references.incrementAndGet();
    }

    @Override
    public void releaseBody() {
        if (references.decrementAndGet() < 0) {
            throw new IllegalStateException("The buffer was released more often than retained");
        }
    }
}
