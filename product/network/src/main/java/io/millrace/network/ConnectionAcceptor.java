package io.millrace.network;

import io.millrace.broker.quota.ClientQuotas;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of one listener within the connection quotas. While a quota is reached, new connections wait
 * in the backlog of the operating system. Owned by the event loop of the listener, except for {@link #quotaChanged}.
 */
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);
    private static final RateLimitedLogger REFUSALS = new RateLimitedLogger(LOG);

    /** Connections that are closed later because their address connects too often. Further ones are closed at once. */
    private static final int DELAYED_MAX = 256;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConnectionCounts counts;
    private final AcceptRates rates;
    private final ClientQuotas quotas;
    private final String listenerName;
    private final Channel listener;
    private final Runnable onCountChange;
    private volatile boolean paused;
    private boolean resumeScheduled;
    private int delayed;

    /** @param onCountChange runs when a connection has been accepted or closed, on any thread */
    ConnectionAcceptor(
            ConnectionCounts counts,
            AcceptRates rates,
            ClientQuotas quotas,
            String listenerName,
            Channel listener,
            Runnable onCountChange) {
        this.counts = counts;
        this.rates = rates;
        this.quotas = quotas;
        this.listenerName = listenerName;
        this.listener = listener;
        this.onCountChange = onCountChange;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        if (!(accepted.remoteAddress() instanceof InetSocketAddress remote)) {
            accepted.unsafe().closeForcibly(); // the client has closed it already
            return;
        }
        InetAddress address = remote.getAddress();
        long waitNanos = quotas.connect(address);
        if (waitNanos > 0) {
            REFUSALS.info(
                    "Refused a connection from {}: {}", address, "its quota connection_creation_rate is exceeded");
            closeAfter(waitNanos, accepted);
            return;
        }
        if (!counts.tryAdd(listenerName, address)) {
            REFUSALS.info("Refused a connection from {}: {}", address, "max.connections.per.ip is reached");
            accepted.unsafe().closeForcibly();
            return;
        }
        var _ = accepted.closeFuture().addListener(_ -> {
            counts.remove(listenerName, address);
            onCountChange.run();
        });
        rates.accepted(listenerName);
        pauseIfFull();
        context.fireChannelRead(message);
        onCountChange.run();
    }

    /** Delays clients that would connect again at once. They get no answer until then. */
    private void closeAfter(long waitNanos, Channel accepted) {
        if (delayed >= DELAYED_MAX) {
            accepted.unsafe().closeForcibly();
            return;
        }
        delayed++;
        var _ = listener.eventLoop()
                .schedule(
                        () -> {
                            delayed--;
                            accepted.unsafe().closeForcibly();
                        },
                        Math.min(waitNanos, SECOND_NANOS),
                        TimeUnit.NANOSECONDS);
    }

    private void pauseIfFull() {
        if (paused) {
            return;
        }
        if (!counts.hasRoom(listenerName)) {
            pause(counts.total() + " are open, which is the limit of max.connections, of open files (ulimit -n)"
                    + " or of the heap (-Xmx)");
        } else if (rateDelayNanos() > 0) {
            pause("max.connection.creation.rate is exceeded");
        }
    }

    private void pause(String reason) {
        REFUSALS.info("Listener {} accepts no more connections for now: {}", listenerName, reason);
        paused = true;
        listener.config().setAutoRead(false);
        resumeIfRoom(); // another thread may have closed a connection since the check
    }

    private void resumeIfRoom() {
        if (!paused || resumeScheduled || !counts.hasRoom(listenerName)) {
            return;
        }
        long delay = rateDelayNanos();
        if (delay == 0) {
            paused = false;
            listener.config().setAutoRead(true);
        } else {
            resumeScheduled = true;
            Runnable resume = () -> {
                resumeScheduled = false;
                resumeIfRoom();
            };
            // Checks at least each second, because the limit may have been raised.
            var _ = listener.eventLoop().schedule(resume, Math.min(delay, SECOND_NANOS), TimeUnit.NANOSECONDS);
        }
    }

    private long rateDelayNanos() {
        return rates.delayNanos(listenerName, counts.isProtected(listenerName));
    }

    /** Pauses or resumes after a change of the quotas or of the number of connections. Safe for any thread. */
    void quotaChanged() {
        if (paused == counts.hasRoom(listenerName)) {
            try {
                listener.eventLoop().execute(() -> {
                    pauseIfFull();
                    resumeIfRoom();
                });
            } catch (RejectedExecutionException stopped) {
                LOG.debug("Listener {} has been closed", listenerName);
            }
        }
    }
}
