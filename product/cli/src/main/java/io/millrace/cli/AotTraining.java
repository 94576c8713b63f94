package io.millrace.cli;

import io.millrace.cli.command.ExitCode;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The training run for the AOT caches: runs typical commands against a {@link BrokerTraining} in another JVM. Classes that each JVM uses
 * need not be loaded and linked at later starts. This is not a command; the launcher runs it.
 */
final class AotTraining {
    private static final int ROUNDS = 2;
    private static final int RECORDS = 100;
    private static final Pattern READY = Pattern.compile("is ready on (\\S+)");

    /** Enough for a busy machine, and for an emulated processor when the packages are built for another architecture. */
    private static final int TIMEOUT_SECONDS = 120;

    private final PrintWriter out;
    private final String bootstrap;

    private AotTraining(PrintWriter out, String bootstrap) {
        this.out = out;
        this.bootstrap = bootstrap;
    }

    /** @param args the command that starts the broker */
    public static void main(String[] args) throws IOException, InterruptedException {
        var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        var _ = UnknownEnvironmentVariables.warnings(System.getenv());
        Process broker =
                new ProcessBuilder(args).redirectError(Redirect.INHERIT).start();
        try (BufferedReader output = broker.inputReader(StandardCharsets.UTF_8)) {
            try {
                new AotTraining(out, awaitAddress(output)).runCommands();
            } finally {
                broker.getOutputStream().close();
                output.lines().forEach(out::println);
            }
        }
        System.exit(broker.waitFor());
    }

    private static String awaitAddress(BufferedReader output) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher ready = READY.matcher(line);
            if (ready.find()) {
                return ready.group(1);
            }
        }
        throw new IOException("The broker has ended before it was ready");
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
