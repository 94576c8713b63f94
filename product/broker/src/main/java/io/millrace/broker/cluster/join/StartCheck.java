package io.millrace.broker.cluster.join;

import io.millrace.metadata.ClusterImage;
import java.io.IOException;

/** Decides whether a member may start beside the other brokers. */
@FunctionalInterface
public interface StartCheck {
    /**
     * Called with the stored metadata, and again with the current one before the member registers. May block.
     *
     * @throws IOException if it must not start. The message names the next step
     */
    void run(int brokerId, ClusterImage image) throws IOException;
}
