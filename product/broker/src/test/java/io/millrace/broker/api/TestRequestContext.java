package io.millrace.broker.api;

import io.millrace.security.acl.ClientAccess;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The context of a request for handlers that need neither timers nor the buffer of the request. */
record TestRequestContext(short apiVersion, KafkaPrincipal principal, ClientAccess access) implements RequestContext {
    /** For a client that has not authenticated. */
    TestRequestContext(short apiVersion) {
        this(apiVersion, KafkaPrincipal.ANONYMOUS, ClientAccess.UNRESTRICTED);
    }

    @Override
    public String clientId() {
        return "test-client";
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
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
        throw new UnsupportedOperationException("These handlers need no timers");
    }

    @Override
    public Executor blocking() {
        return Runnable::run;
    }

    @Override
    public void retainBody() {
        throw new UnsupportedOperationException("These requests have no zero-copy fields");
    }

    @Override
    public void releaseBody() {
        throw new UnsupportedOperationException("These requests have no zero-copy fields");
    }
}
