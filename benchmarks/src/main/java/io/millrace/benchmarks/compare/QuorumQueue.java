package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A RabbitMQ server on loopback, with its own port mapper. The script {@code rabbitmq/jobs.mjs} is its client. */
final class QuorumQueue implements AutoCloseable {
    private final ServerProcesses processes = new ServerProcesses(Options.path("data"), "RabbitMQ");
    private final int port;

    QuorumQueue(int port) throws IOException {
        this.port = port;
    }

    void start() throws Exception {
        for (int i = 0; i < 3; i++) {
            MeasuredCluster.requireFree(port + i);
        }
        Path programs = Options.path("rabbitmq");
        Path data = processes.directory();
        Path settings = Files.writeString(
                data.resolve("rabbitmq.conf"),
                "listeners.tcp.1 = 127.0.0.1:" + port + "\ndistribution.listener.interface = 127.0.0.1\n");
        List<String> environment = List.of(
                "env",
                "PATH=" + programs + ':' + System.getenv("PATH"),
                "HOME=" + data,
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + (port + 1),
                "RABBITMQ_DIST_PORT=" + (port + 2),
                "RABBITMQ_NODENAME=benchmark@localhost",
                "RABBITMQ_CONFIG_FILE=" + settings,
                "RABBITMQ_MNESIA_BASE=" + data,
                "RABBITMQ_LOG_BASE=" + data,
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + data.resolve("plugins"));
        start(environment, "epmd", port + 1);
        start(environment, "rabbitmq-server", port);
    }

    private void start(List<String> environment, String program, int listeningPort) throws Exception {
        processes.start(Stream.concat(environment.stream(), Stream.of(program)).toList());
        processes.await("the start of " + program, () -> {
            LoopbackChannel.connect(listeningPort).close();
            return true;
        });
    }

    /** Returns the seconds that the workers need for a backlog. */
    double fillAndFinish(int jobs) throws IOException, InterruptedException {
        return Double.parseDouble(ServerProcesses.run(
                "node",
                Options.path("clone").resolve("benchmarks/rabbitmq/jobs.mjs").toString(),
                Integer.toString(port),
                Integer.toString(jobs),
                Integer.toString(Queues.JOB_BYTES),
                Integer.toString(Queues.WORKERS)));
    }

    /** The server is a child of its start script, and no other server runs at this time. */
    @Override
    public void close() throws IOException {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        processes.close();
    }
}
