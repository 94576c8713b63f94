package io.millrace.compat.exactlyonce;

import io.millrace.compat.Checkout;
import io.millrace.compat.StartedProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** The client processes of a test. They share the partitions of the input. */
final class ClientProcesses implements AutoCloseable {
    static final int SESSION_MS = 4_000;

    private final List<StartedProgram> processes = new ArrayList<>();

    private ClientProcesses(int count, IntFunction<StartedProgram> start) {
        for (int i = 0; i < count; i++) {
            processes.add(start.apply(i));
        }
    }

    /** The group protocol and the client version of a {@link TransactionalCopier}. */
    enum ClientType {
        CLASSIC("classic"),
        /** The group protocol of KIP-848. */
        CONSUMER("consumer"),
        /** A client from before the second version of transactions (KIP-890). */
        OLD("classic");

        private final String protocol;

        ClientType(String protocol) {
            this.protocol = protocol;
        }

        private String classpath() {
            var current = System.getProperty("java.class.path");
            return this == OLD ? Checkout.testClasses() + ":" + Checkout.classpath("old-client-3.9") : current;
        }
    }

    /** Starts a {@link TransactionalCopier} of each type. Each keeps its transactional id when it restarts. */
    static ClientProcesses copiers(ExactlyOnceVerifier verifier, String group, ClientType... types) {
        return new ClientProcesses(types.length, i -> {
            var name = group + "-" + i;
            return StartedProgram.java(
                    verifier.home().resolve(name + ".log"),
                    types[i].classpath(),
                    TransactionalCopier.class.getName(),
                    List.of(verifier.bootstrap(), verifier.input(), verifier.output(), group, name, types[i].protocol));
        });
    }

    /**
     * Starts instances of {@link WordCountApplication}, each with its own state directory.
     *
     * @param protocol the group protocol: classic or streams
     */
    static ClientProcesses streams(int count, ExactlyOnceVerifier verifier, String application, String protocol) {
        return new ClientProcesses(count, i -> {
            var home = verifier.home().resolve(application + "-" + i).toString();
            return StartedProgram.java(
                    Path.of(home + ".log"),
                    WordCountApplication.class,
                    List.of(verifier.bootstrap(), verifier.input(), verifier.output(), application, home, protocol));
        });
    }

    StartedProgram get(int index) {
        return processes.get(index);
    }

    int count() {
        return processes.size();
    }

    @Override
    public void close() {
        processes.forEach(StartedProgram::close);
    }
}
