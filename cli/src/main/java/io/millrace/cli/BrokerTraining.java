package io.millrace.cli;

import java.io.IOException;

/** The training run for the broker's AOT cache. Runs {@code millrace start} until its input ends, so that it never outlives {@link AotTraining}. */
final class BrokerTraining {
    private BrokerTraining() {}

    /** @param args the data directory, which the caller deletes afterwards */
    public static void main(String[] args) throws IOException {
        String[] start = {"start", "--data", args[0], "--listen", "127.0.0.1:0"};
        Thread.ofPlatform().start(() -> Main.main(start));
        var _ = System.in.read();
        System.exit(0);
    }
}
