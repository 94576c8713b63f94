package io.millrace.network.limit;

import io.millrace.network.stats.CloseReason;
import io.millrace.security.admission.Requester;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the decisions of {@link ConnectionSlots} to one channel: pauses, resumes or closes it. */
public final class ChannelSlot {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelSlot.class);
    private static final RateLimitedLogger LIMITED = new RateLimitedLogger(LOG);
    private static final AttributeKey<ChannelSlot> KEY = AttributeKey.valueOf(ChannelSlot.class.getName());
    private static final String REASON =
            "the limit of max.connections, max.connections.per.ip, open files (ulimit -n) or the heap (-Xmx) is reached";

    private final ConnectionSlots slots;
    private final ConnectionSlots.Slot slot;
    private final Channel channel;
    private final Runnable onChange;
    private volatile boolean registered;
    private volatile boolean dropped;
    private volatile LongSupplier idleNanos = () -> 0;

    /** @param onChange runs when a connection is served, has started to wait or has been closed, on any thread */
    public ChannelSlot(
            ConnectionSlots slots, String listener, InetAddress address, Channel channel, Runnable onChange) {
        this.slots = slots;
        this.slot = new ConnectionSlots.Slot(listener, address, this::drop, () -> idleNanos.getAsLong());
        this.channel = channel;
        this.onChange = onChange;
    }

    public static ChannelSlot of(Channel channel) {
        return channel.attr(KEY).get();
    }

    /** Adds a channel that has no event loop yet, unless its address has reached its limit. */
    boolean tryAdd() {
        if (!slots.tryAdd(slot)) {
            return false;
        }
        channel.attr(KEY).set(this);
        var _ = channel.closeFuture().addListener(_ -> {
            slots.remove(slot);
            later(onChange);
        });
        return true;
    }

    /** Called when the channel has its event loop. */
    public void registered(LongSupplier lastProgressNanos) {
        idleNanos = () -> System.nanoTime() - lastProgressNanos.getAsLong();
        registered = true;
        if (dropped) {
            drop();
        }
    }

    private void drop() {
        dropped = true;
        if (registered) {
            later(() -> {
                LIMITED.info("Closed the connection from {}: {}", channel.remoteAddress(), REASON);
                CloseReason.CONNECTION_LIMIT.mark(channel);
                var _ = channel.close();
            });
        }
    }

    public boolean isClient() {
        return slot.isClient();
    }

    /** Whether the client has no place, and may log in first, because its user decides whether it gets one. */
    public boolean mayLogInWithoutPlace() {
        return !slot.isClient() && slots.canGetRoom(slot);
    }

    public void setOwner(Requester owner) {
        slots.setOwner(slot, owner);
    }

    public void provedBroker() {
        slots.provedBroker(slot);
    }

    /**
     * Returns whether the channel's requests may be handled now. Called on its event loop.
     *
     * @param resume otherwise runs there when they may. The channel is not read until then
     */
    public boolean tryServe(Runnable resume) {
        boolean served = slots.tryServe(slot, () -> later(resume));
        if (!served && channel.isOpen()) { // a broker that is starting closes the connections of clients
            LIMITED.info("The connection from {} has to wait: {}", channel.remoteAddress(), REASON);
        }
        channel.config().setAutoRead(served);
        later(onChange);
        return served;
    }

    private void later(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("The event loop of {} has stopped", channel.remoteAddress());
        }
    }
}
