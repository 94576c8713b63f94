package io.millrace.network.stats;

import io.netty.channel.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the open and closed connections of one listener. Safe for any thread. */
public final class ListenerStats {
    private final AtomicLong open = new AtomicLong();
    private final Map<CloseReason, Long> closed = new ConcurrentHashMap<>();

    public ListenerStats() {}

    public void track(Channel channel) {
        open.incrementAndGet();
        var _ = channel.closeFuture().addListener(_ -> {
            open.decrementAndGet();
            closed.merge(CloseReason.of(channel), 1L, Long::sum);
        });
    }

    public long open() {
        return open.get();
    }

    public long closed(CloseReason reason) {
        return closed.getOrDefault(reason, 0L);
    }
}
