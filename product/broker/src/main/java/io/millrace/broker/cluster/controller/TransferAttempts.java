package io.millrace.broker.cluster.controller;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attempts to transfer the controller role, each to the next successor, because a broker that is unfenced in the image may have stopped. One
 * thread starts them.
 */
public final class TransferAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(TransferAttempts.class);

    private final ControllerTransfer controller;
    private int count;
    private volatile boolean running;

    public TransferAttempts(ControllerTransfer controller) {
        this.controller = controller;
    }

    boolean hasStarted() {
        return count > 0;
    }

    public boolean isRunning() {
        return running;
    }

    /**
     * Starts an attempt, and returns its successor.
     *
     * @param successors at least one
     */
    public String start(List<String> successors) {
        String successor = successors.get(count++ % successors.size());
        running = true;
        var _ = controller.transferTo(successor).whenComplete((_, failure) -> {
            running = false;
            if (failure != null) {
                LOG.info("Cannot transfer the controller role to {} yet: {}", successor, failure.toString());
            }
        });
        return successor;
    }
}
