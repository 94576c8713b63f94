package io.millrace.network.limit;

import io.millrace.broker.quota.ClientQuotas;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the connections of one listener, and passes them to the {@link ConnectionSlots}. While their rate is too high, new
 * connections wait in the backlog of the operating system. Owned by the event loop of the listener.
 */
public final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);
    private static final RateLimitedLogger REFUSALS = new RateLimitedLogger(LOG);

    /** Connections that are closed later because their address connects too often. Further ones are closed at once. */
    private static final int DELAYED_MAX = 256;

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConnectionCounts counts;
    private final ConnectionSlots slots;
    private final AcceptRates rates;
    private final ClientQuotas quotas;
    private final String listenerName;
    private final Channel listener;
    private final Runnable onCountChange;
    private boolean paused;
    private int delayed;

    /** @param onCountChange runs when a connection is served, has started to wait or has been closed, on any thread */
    public ConnectionAcceptor(
            ConnectionCounts counts,
            ConnectionSlots slots,
            AcceptRates rates,
            ClientQuotas quotas,
            String listenerName,
            Channel listener,
            Runnable onCountChange) {
        this.counts = counts;
        this.slots = slots;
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
        if (!new ChannelSlot(slots, listenerName, address, accepted, onCountChange).tryAdd()) {
            REFUSALS.info("Refused a connection from {}: {}", address, "max.connections.per.ip is reached");
            accepted.unsafe().closeForcibly();
            return;
        }
        rates.accepted(listenerName);
        pauseIfTooFast();
        context.fireChannelRead(message);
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

    private void pauseIfTooFast() {
        if (!paused && rateDelayNanos() > 0) {
            REFUSALS.info(
                    "Listener {} accepts no more connections for now: {}",
                    listenerName,
                    "max.connection.creation.rate is exceeded");
            applyRate();
        }
    }

    private void applyRate() {
        long delay = rateDelayNanos();
        paused = delay > 0;
        listener.config().setAutoRead(!paused);
        if (paused) {
            // Checks at least each second, because the limit may have been raised.
            var _ = listener.eventLoop().schedule(this::applyRate, Math.min(delay, SECOND_NANOS), TimeUnit.NANOSECONDS);
        }
    }

    private long rateDelayNanos() {
        return rates.delayNanos(listenerName, counts.isProtected(listenerName));
    }
}
