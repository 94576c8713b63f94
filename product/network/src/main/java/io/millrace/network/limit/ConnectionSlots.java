package io.millrace.network.limit;

import io.millrace.security.admission.ConnectionShares;
import io.millrace.security.admission.Requester;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections are served. Only those of clients count for the limits. Safe for any thread; no I/O.
 *
 * <p>Brokers use the port of clients, so a listener accepts connections also at its limit. They wait here until they prove that they come
 * from a broker, or until there is room. If too many wait, one is closed. Clients log in meanwhile, and may then replace the connection
 * of another user by the rules of {@link ConnectionShares}.
 */
public final class ConnectionSlots {
    public static final int WAITING_MAX = 32;
    private static final int BROKER_ADDRESSES_MAX = 1_000;

    /** The one owner of all connections that have yet to log in, or to finish their TLS handshake. */
    private static final Requester NOT_LOGGED_IN = new Requester("The clients without a login", false);

    private final ConnectionCounts counts;
    private final ConnectionShares<Slot> shares = new ConnectionShares<>();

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
        private final LongSupplier idleNanos;
        private volatile State state = State.WAITING;
        private volatile Requester owner = NOT_LOGGED_IN;

        /** Null until the connection has turned out to be a client's. */
        private @Nullable Runnable resume;

        /** @param close closes the connection later, without blocking */
        Slot(String listener, InetAddress address, Runnable close, LongSupplier idleNanos) {
            this.listener = listener;
            this.address = address;
            this.close = close;
            this.idleNanos = idleNanos;
        }

        boolean isClient() {
            return state == State.CLIENT;
        }
    }

    public ConnectionSlots(ConnectionCounts counts) {
        this.counts = counts;
    }

    /** Adds a new connection, unless its address has reached its limit. */
    synchronized boolean tryAdd(Slot slot) {
        if (tryCount(slot)) {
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

    /** The oldest of the address with the most. Those that may still be a broker's, or have yet to log in, go last. */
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
        if (!counts.hasRoom(slot.listener) || !counts.hasRoomFor(slot.address)) {
            return false;
        }
        count(slot);
        return true;
    }

    private void count(Slot slot) {
        counts.add(slot.listener, slot.address);
        shares.add(slot.listener, slot.owner, slot);
        waiting.remove(slot);
        slot.state = State.CLIENT;
    }

    /** Gives a client the place of the longest idle connection that yields to it. */
    private boolean tryDisplace(Slot slot) {
        if (!canGetRoom(slot)) {
            return false;
        }
        boolean isListenerFull = !counts.isBelowListenerLimit(slot.listener);
        Optional<Slot> yielding = idleLongest(
                shares.yieldingTo(slot.owner, listener -> !isListenerFull || listener.equals(slot.listener)));
        if (yielding.isEmpty() && !isListenerFull && counts.isProtected(slot.listener)) {
            yielding = idleLongest(shares.yieldingToListener(slot.owner, slot.listener));
        }
        yielding.ifPresent(other -> {
            count(slot); // first, or the free place would go to a client that waits
            close(other);
        });
        return yielding.isPresent();
    }

    private static Optional<Slot> idleLongest(Stream<Slot> slots) {
        return slots.max(Comparator.comparingLong(slot -> slot.idleNanos.getAsLong()));
    }

    /** False if the listener takes no clients at all, or the address has reached its limit. */
    synchronized boolean canGetRoom(Slot slot) {
        return counts.takesClients(slot.listener) && counts.hasRoomFor(slot.address);
    }

    void setOwner(Slot slot, Requester owner) {
        if (owner.equals(slot.owner)) {
            return;
        }
        synchronized (this) {
            if (slot.isClient()) {
                shares.remove(slot.listener, slot.owner, slot);
                shares.add(slot.listener, owner, slot);
            }
            slot.owner = owner;
        }
    }

    /**
     * Returns whether the requests of a connection may be handled now.
     *
     * @param resume otherwise called when they may. It must not block
     */
    synchronized boolean tryServe(Slot slot, Runnable resume) {
        if (slot.state == State.WAITING && !tryCount(slot) && !tryDisplace(slot)) {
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
            shares.remove(slot.listener, slot.owner, slot);
            resumeWaiting();
        }
    }

    /** Gives free room to waiting clients. */
    public synchronized void resumeWaiting() {
        List<Slot> inTurn = new ArrayList<>(waiting);
        inTurn.sort(Comparator.comparing(slot -> slot.owner, shares.turns()));
        for (Slot slot : inTurn) {
            Runnable resume = slot.resume;
            if (resume != null && tryCount(slot)) {
                resume.run();
            }
        }
    }
}
