package io.millrace.compat;

import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * A call of one of Apache Kafka's command line tools. It runs in a {@link KafkaToolProgram} that earlier calls have used, because loading
 * classes takes most of a tool's time.
 */
public record KafkaTool(String mainClass, List<String> arguments, String input) {
    private static final Deque<Jvm> IDLE = new ConcurrentLinkedDeque<>();

    public static KafkaTool command(String mainClass, String... arguments) {
        return command(mainClass, List.of(arguments));
    }

    public static KafkaTool command(String mainClass, List<String> arguments) {
        return new KafkaTool(mainClass, arguments, "");
    }

    /** Sets the standard input. */
    public KafkaTool input(String text) {
        return new KafkaTool(mainClass, arguments, text);
    }

    public ForkedCommand.Result run() {
        var command = new ArrayList<>(List.of(mainClass));
        command.addAll(arguments);
        try {
            var idle = IDLE.poll();
            var jvm = idle == null ? Jvm.start() : idle;
            var result = jvm.call(command, input);
            if (!result.timedOut()) {
                IDLE.push(jvm);
            }
            return result;
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("The JVM of Kafka's tools did not answer " + command, e);
        }
    }

    private record Jvm(ObjectOutputStream calls, ObjectInputStream results) {
        static Jvm start() throws IOException {
            var process = new ProcessBuilder(Checkout.quickJava(
                            "-Xmx256m",
                            "-Xlog:disable", // warnings would go to the standard output
                            "-Dlog4j2.level=ERROR",
                            "-cp",
                            Checkout.classpath("kafka-tools") + File.pathSeparator + Checkout.testClasses(),
                            KafkaToolProgram.class.getName()))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            return new Jvm(
                    new ObjectOutputStream(process.getOutputStream()), new ObjectInputStream(process.getInputStream()));
        }

        ForkedCommand.Result call(List<String> command, String input) throws IOException, ClassNotFoundException {
            calls.writeObject(command.toArray(String[]::new));
            calls.writeObject(input);
            calls.flush();
            int exitCode = results.readInt();
            var out = (String) results.readObject();
            var err = (String) results.readObject();
            return new ForkedCommand.Result(command, exitCode, out, err, exitCode == KafkaToolProgram.TIMED_OUT);
        }
    }
}
