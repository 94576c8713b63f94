package io.millrace.simulation.runtime;

import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a TCP connection: messages arrive in order. While the link is cut, they are sent again. */
public final class Pipe {
    private static final long RETRANSMISSION_NANOS = 200 * Timeline.MILLIS;

    private final Timeline timeline;
    private final SimulatedNetwork network;
    private final SimulatedNetwork.Link link;
    private final Queue<Runnable> inFlight = new ArrayDeque<>();
    private boolean closed;

    public Pipe(Timeline timeline, SimulatedNetwork network, SimulatedNetwork.Link link) {
        this.timeline = timeline;
        this.network = network;
        this.link = link;
    }

    public void send(Runnable receive) {
        inFlight.add(receive);
        if (inFlight.size() == 1) {
            timeline.after(network.delay(), this::deliver);
        }
    }

    /** Drops all messages that have not arrived. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    private void deliver() {
        if (closed) {
            return;
        }
        if (!network.reaches(link.from(), link.to())) {
            timeline.after(RETRANSMISSION_NANOS, this::deliver);
            return;
        }
        Runnable receive = inFlight.remove();
        if (!inFlight.isEmpty()) {
            timeline.after(timeline.between(0, 20 * Timeline.MICROS), this::deliver);
        }
        receive.run();
    }
}
