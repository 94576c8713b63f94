package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Runs a {@link FloorServer} in a process of its own. */
final class Floor implements Contender {
    static final String NAME = "Floor";

    private final ServerProcesses processes;
    private final int port;
    private final boolean replicated;

    Floor(Path work, int port, boolean replicated) throws IOException {
        this.processes = new ServerProcesses(work, NAME);
        this.port = port;
        this.replicated = replicated;
    }

    void start() throws Exception {
        processes.start(List.of(
                ServerProcesses.jdkTool("java"),
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                FloorServer.class.getName(),
                processes.directory().toString(),
                Integer.toString(port)));
        for (FloorServer.Mode mode : FloorServer.Mode.values()) {
            processes.await("the floor's server", () -> {
                new WireConnection(mode.port(port)).close();
                return true;
            });
        }
    }

    @Override
    public LoadTopic createTopic(int partitions, boolean durable) {
        FloorServer.Mode single = durable ? FloorServer.Mode.DISK : FloorServer.Mode.MEMORY;
        return new LoadTopic(
                "floor",
                replicated ? 3 : 1,
                Collections.nCopies(partitions, (replicated ? FloorServer.Mode.REPLICATED : single).port(port)));
    }

    /** The server deletes the files of a connection when that ends. */
    @Override
    public void deleteTopic(LoadTopic topic) throws Exception {
        processes.await("the deletion of the floor's files", () -> {
            try (Stream<Path> files = Files.list(processes.directory())) {
                return files.noneMatch(file -> file.toString().endsWith(FloorLogs.SUFFIX));
            }
        });
    }

    @Override
    public boolean deliversRecords() {
        return false;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public ServerProcesses processes() {
        return processes;
    }

    @Override
    public void close() throws IOException {
        processes.close();
    }
}
