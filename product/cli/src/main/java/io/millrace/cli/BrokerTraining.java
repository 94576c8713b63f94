package io.millrace.cli;

import io.millrace.metadata.config.keys.BrokerConfigs;
import java.io.IOException;

/** The training run for the broker's AOT cache. Runs {@code millrace start} until its input ends, so that it never outlives {@link AotTraining}. */
final class BrokerTraining {
    /** The user waits for the training, and its group has only one member. */
    private static final String NO_REBALANCE_DELAY = BrokerConfigs.GROUP_INITIAL_REBALANCE_DELAY_MS + "=0";

    private BrokerTraining() {}

    /** @param args the data directory, which the caller deletes afterwards */
    public static void main(String[] args) throws IOException {
        String[] start = {"start", "--data", args[0], "--listen", "127.0.0.1:0", "--set", NO_REBALANCE_DELAY};
        Thread.ofPlatform().start(() -> Main.main(start));
        var _ = System.in.read();
        System.exit(0);
    }
}
