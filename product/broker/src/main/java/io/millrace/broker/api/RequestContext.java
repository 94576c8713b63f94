package io.millrace.broker.api;

import io.millrace.broker.usage.ProduceStages;
import io.millrace.security.acl.ClientAccess;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/** What a handler knows about a request besides its body. Permissions and quotas have no default, so that no implementation grants them by omission. */
public interface RequestContext {
    short apiVersion();

    /** The client id from the request header; empty if the client sent none. */
    String clientId();

    InetAddress clientAddress();

    /** The port of the client's end of the connection; 0 if there is no connection. */
    default int clientPort() {
        return 0;
    }

    /** The client library, if the client has named it in an earlier request of the connection. */
    default ClientSoftware software() {
        return ClientSoftware.UNKNOWN;
    }

    /** Remembers the client library for later requests of the connection. */
    default void identify(ClientSoftware software) {}

    /** The address in the form that Kafka shows for group members: with a leading slash. */
    default String clientHost() {
        return "/" + clientAddress().getHostAddress();
    }

    /** The authenticated principal; {@code User:ANONYMOUS} if the listener has no authentication. */
    default KafkaPrincipal principal() {
        return access().principal();
    }

    /** What the client may do. */
    ClientAccess access();

    /** SASL authentication of this connection; null if the listener does not use SASL. */
    default @Nullable SaslSession login() {
        return null;
    }

    /**
     * True if the client may send requests that are reserved for brokers of this cluster: it has proven to be one, or
     * the brokers use neither TLS nor SASL and ACLs do not forbid it.
     */
    boolean mayBeBroker();

    /** Reports that a follower fetches over this connection. Called on the event loop. */
    default void markFollower() {}

    /** The largest response that the client's quota allows for a fetch. Called on the event loop. */
    int fetchBytesMax();

    /**
     * Counts partitions that the request is about to create or delete against the client's quota. Any thread may call
     * this.
     *
     * @param strict whether the change has to be refused if the quota is exceeded. Otherwise the client waits after it
     * @return false if the change is refused, with THROTTLING_QUOTA_EXCEEDED
     */
    boolean mayChangePartitions(int count, boolean strict);

    /**
     * Counts an acknowledged batch for the client. Any thread may call this.
     *
     * @param receivedMs the {@link #nowMs} when the batch was received
     * @param wait what the batch has waited for
     */
    default void wrote(Uuid topic, int bytes, int records, long receivedMs, ProduceStages.Wait wait) {}

    /** Listener that received the request. Responses contain the addresses that brokers advertise for it. */
    String listenerName();

    /** Identifies the connection. */
    String connectionId();

    /** Identifies a consumer between its fetches, so that the records that it has yet to read stay in the page cache. */
    default int readerId() {
        return connectionId().hashCode();
    }

    /** False when the client has disconnected, so that delayed requests can end early. Any thread may call this. */
    boolean connected();

    /** The connection's event loop. It runs tasks and timers of the connection one after the other. */
    ScheduledExecutorService eventLoop();

    /** The blocking pool, for work that must not run on an event loop. It has few threads, so tasks must not wait for the network. */
    Executor blocking();

    /** Runs a write to a log: at once, or after the produce requests that have arrived with this one. Any thread may use it. */
    default Executor writes() {
        return Runnable::run;
    }

    /** Wall-clock time in ms. */
    default long nowMs() {
        return System.currentTimeMillis();
    }

    /** Monotonic time in ns. Timers of {@link #eventLoop} use the same clock. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** The {@link #nanoTime} in ms. */
    default long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** The {@link #nanoTime} at which the handling of the request began. To be called by {@link ApiHandler#handle}. */
    default long startedNanos() {
        return nanoTime();
    }

    /**
     * Keeps the buffer of the request, which its zero-copy fields such as record data refer to. Without this call the
     * buffer is released when {@link ApiHandler#handle} returns. Each call needs one call of {@link #releaseBody()}.
     * Any thread may call both.
     */
    void retainBody();

    /** Releases the buffer after one {@link #retainBody()}. */
    void releaseBody();
}
