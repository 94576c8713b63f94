package io.millrace.compat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Runs the calls of {@link KafkaTool} one after another, until its standard input ends or a tool hangs. It reads the command and the input
 * of each call, and writes the exit code, the output and the error output. It has the class path of the tools, and so no test library.
 */
final class KafkaToolProgram {
    static final int TIMED_OUT = -1;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Queue<Runnable> shutdownHooks = new ConcurrentLinkedQueue<>();

    /** The first code counts. A tool that catches everything exits a second time. */
    private final Queue<Integer> exitCodes = new ConcurrentLinkedQueue<>();

    private KafkaToolProgram() {}

    public static void main(String[] arguments) throws IOException, ReflectiveOperationException, InterruptedException {
        var results = new ObjectOutputStream(System.out);
        results.flush();
        var calls = new ObjectInputStream(System.in);
        var program = new KafkaToolProgram();
        program.captureOutputAndExit();
        try {
            while (program.answer(calls, results) != TIMED_OUT) {
                results.reset();
            }
            Runtime.getRuntime().halt(1);
        } catch (EOFException testsHaveEnded) {
            Runtime.getRuntime().halt(0);
        }
    }

    /** The streams are set only once, because loggers keep them. */
    private void captureOutputAndExit() {
        System.setOut(new PrintStream(out, true, UTF_8));
        System.setErr(new PrintStream(err, true, UTF_8));
        Exit.setExitProcedure((code, _) -> {
            exitCodes.add(code);
            throw new Exited();
        });
        Exit.setShutdownHookAdder((_, hook) -> shutdownHooks.add(hook));
    }

    private int answer(ObjectInputStream calls, ObjectOutputStream results)
            throws IOException, ClassNotFoundException, InterruptedException {
        var command = (String[]) calls.readObject();
        System.setIn(new ByteArrayInputStream(((String) calls.readObject()).getBytes(UTF_8)));
        out.reset();
        err.reset();
        exitCodes.clear();
        boolean ended = Thread.ofPlatform().start(() -> run(command)).join(LIMIT);
        int exitCode = ended ? Objects.requireNonNullElse(exitCodes.peek(), 0) : TIMED_OUT;
        results.writeInt(exitCode);
        results.writeObject(out.toString(UTF_8));
        results.writeObject(err.toString(UTF_8));
        results.flush();
        return exitCode;
    }

    private void run(String[] command) {
        try {
            Object arguments = Arrays.copyOfRange(command, 1, command.length);
            Class.forName(command[0]).getMethod("main", String[].class).invoke(null, arguments);
        } catch (ReflectiveOperationException | LinkageError e) {
            if (exitCodes.isEmpty()) {
                e.printStackTrace();
                exitCodes.add(1);
            }
        }
        while (!shutdownHooks.isEmpty()) {
            shutdownHooks.remove().run();
        }
    }

    /** Ends the tool instead of the process. */
    private static final class Exited extends Error {
        private static final long serialVersionUID = 1;
    }
}
