package io.millrace.network;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections are served. Only those of clients count for the limits. Safe for any thread; no I/O.
 *
 * <p>Brokers use the port of clients, so a listener accepts connections also at its limit. They wait here until they prove that they come
 * from a broker, or until there is room. If too many wait, one is closed.
 */
final class ConnectionSlots {
    static final int WAITING_MAX = 32;
    private static final int BROKER_ADDRESSES_MAX = 1_000;

    private final ConnectionCounts counts;

    /** The oldest first. Guarded by this, like the fields of the slots. */
    private final List<Slot> waiting = new ArrayList<>();

    /** Connections from these are not refused by max.connections.per.ip before it is known whose they are. */
    private final SequencedSet<InetAddress> brokerAddresses = new LinkedHashSet<>();

    private enum State {
        WAITING,
        CLIENT,
        BROKER,
        CLOSED
    }

    /** The place of one connection. */
    static final class Slot {
        private final String listener;
        private final InetAddress address;
        private final Runnable close;
        private volatile State state = State.WAITING;

        /** Null until the connection has turned out to be a client's. */
        private @Nullable Runnable resume;

        /** @param close closes the connection later, without blocking */
        Slot(String listener, InetAddress address, Runnable close) {
            this.listener = listener;
            this.address = address;
            this.close = close;
        }

        boolean isClient() {
            return state == State.CLIENT;
        }
    }

    ConnectionSlots(ConnectionCounts counts) {
        this.counts = counts;
    }

    /** Adds a new connection, unless its address has reached its limit. */
    synchronized boolean tryAdd(Slot slot) {
        if (counts.isBelowBrokerLimit() && tryCount(slot)) {
            return true;
        }
        if (!counts.hasRoomFor(slot.address) && !brokerAddresses.contains(slot.address)) {
            return false;
        }
        if (waiting.size() >= WAITING_MAX) {
            close(toReplace());
        }
        waiting.add(slot);
        return true;
    }

    /** The oldest of the address with the most. Those that may still be a broker's go last. */
    private Slot toReplace() {
        Map<InetAddress, Long> byAddress =
                waiting.stream().collect(Collectors.groupingBy(slot -> slot.address, Collectors.counting()));
        return waiting.stream()
                .min(Comparator.<Slot>comparingLong(slot -> -byAddress.getOrDefault(slot.address, 0L))
                        .thenComparing(slot -> slot.resume == null))
                .orElseThrow();
    }

    private void close(Slot slot) {
        leave(slot, State.CLOSED);
        slot.close.run();
    }

    private boolean tryCount(Slot slot) {
        if (!counts.hasRoom(slot.listener) || !counts.tryAdd(slot.listener, slot.address)) {
            return false;
        }
        waiting.remove(slot);
        slot.state = State.CLIENT;
        return true;
    }

    /**
     * Returns whether the requests of a connection may be handled now.
     *
     * @param resume otherwise called when they may. It must not block
     */
    synchronized boolean tryServe(Slot slot, Runnable resume) {
        if (slot.state == State.WAITING && !tryCount(slot)) {
            slot.resume = resume;
            if (!counts.hasRoomFor(slot.address)) {
                close(slot);
            }
        }
        return slot.state == State.CLIENT || slot.state == State.BROKER;
    }

    /** Stops counting a connection that has proved that it comes from a broker. */
    synchronized void provedBroker(Slot slot) {
        brokerAddresses.addLast(slot.address);
        if (brokerAddresses.size() > BROKER_ADDRESSES_MAX) {
            brokerAddresses.removeFirst();
        }
        leave(slot, State.BROKER);
    }

    synchronized void remove(Slot slot) {
        leave(slot, State.CLOSED);
    }

    private void leave(Slot slot, State next) {
        boolean wasCounted = slot.isClient();
        waiting.remove(slot);
        slot.state = next;
        if (wasCounted) {
            counts.remove(slot.listener, slot.address);
            resumeWaiting();
        }
    }

    /** Gives free room to waiting clients, first to those whose address has the fewest connections. */
    synchronized void resumeWaiting() {
        List<Slot> inTurn = new ArrayList<>(waiting);
        inTurn.sort(Comparator.comparingInt(slot -> counts.of(slot.address)));
        for (Slot slot : inTurn) {
            Runnable resume = slot.resume;
            if (resume != null && tryCount(slot)) {
                resume.run();
            }
        }
    }

    /** The address that has to give up a connection for a waiting client, because it has more than half of the broker's limit. */
    synchronized Optional<InetAddress> addressToShrink() {
        return waiting.stream()
                .filter(slot -> slot.resume != null
                        && counts.isBelowListenerLimit(slot.listener)
                        && counts.hasRoomFor(slot.address))
                .map(slot -> counts.of(slot.address))
                .min(Comparator.naturalOrder())
                .flatMap(fewest -> counts.addressWithMajority().filter(address -> counts.of(address) > fewest + 1));
    }
}
