package io.millrace.cli;

import io.millrace.cli.command.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The training run for the AOT cache: starts a broker and runs typical commands against it in the same JVM. Classes that are used here
 * need not be loaded and linked at later starts. This is not a command; the launcher runs it.
 */
final class AotTraining {
    private static final int ROUNDS = 5;
    private static final int RECORDS = 100;

    /** Enough for a busy machine, and for an emulated processor when the packages are built for another architecture. */
    private static final int TIMEOUT_SECONDS = 120;

    private final PrintWriter out;
    private final String bootstrap;

    private AotTraining(PrintWriter out, InetSocketAddress broker) {
        this.out = out;
        bootstrap = "127.0.0.1:" + broker.getPort();
    }

    /** @param args the broker's data directory, which the caller deletes afterwards */
    public static void main(String[] args) throws IOException {
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        var options = StartOptions.parse(List.of("--data", args[0], "--listen", "127.0.0.1:0"));
        try (var broker = new StartCommand(out).startBroker(options)) {
            new AotTraining(out, broker.addresses().values().iterator().next()).runCommands();
        }
    }

    private void runCommands() {
        run("topic create training --partitions 2");
        for (int round = 0; round < ROUNDS; round++) {
            System.setIn(new ByteArrayInputStream("{\"key\":\"k\",\"value\":\"v\",\"headers\":{\"h\":\"1\"}}\n"
                    .repeat(RECORDS)
                    .getBytes(StandardCharsets.UTF_8)));
            run("produce training --format json --json");
            run("consume training --until-end --count 10 --json");
        }
        run("consume training --group training --until-end --keys --headers --metadata --count 10");
        run("topic list");
        run("topic describe training");
        run("topic alter training --partitions 3 --config retention.ms=3600000");
        run("group list");
        run("group lag");
        run("group describe training");
        run("topic delete training");
    }

    private void run(String command) {
        String[] args = (command + " --timeout " + TIMEOUT_SECONDS + " --bootstrap " + bootstrap).split(" ");
        int exitCode = Main.run(args, out, out);
        if (exitCode != ExitCode.DONE) {
            throw new IllegalStateException("'" + command + "' failed with exit code " + exitCode);
        }
    }
}
