package io.millrace.cli.bench;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.FailureOutput;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.command.Terminal;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import picocli.CommandLine.Mixin;

/** A command that puts load on a cluster. It deletes its topic at the end, also after a failure, Ctrl-C or SIGTERM. */
abstract class LoadCommand extends ResultCommand {
    /** Apache Kafka needs about as long as the default of --timeout only to notice that a broker is gone. */
    private static final int TIMEOUTS_PER_FAILOVER = 3;

    /** The last requests, the check and the deletion may each meet one. */
    private static final int FAILOVERS_PER_STOP = 4;

    @Mixin
    ClientOptions client = new ClientOptions();

    private Collection<Node> brokers = List.of();
    private volatile boolean stopped;

    /** Runs before the command connects. */
    abstract void checkOptions();

    /** Ends soon after {@link #isStopped} has become true. */
    abstract void run(Admin admin);

    @Override
    public final Integer call() {
        checkOptions();
        try (Admin admin = client.admin();
                var signal = new StopSignal(failoverTimeout().multipliedBy(FAILOVERS_PER_STOP))) {
            signal.onSignal(this::stop);
            try {
                // Fails before there is anything to clean up, if the cluster does not respond at all.
                brokers = AdminCommand.await(admin.describeCluster().nodes());
                run(admin);
                return ExitCode.DONE;
            } catch (RuntimeException e) {
                if (!stopped) {
                    throw e;
                }
                int exitCode = FailureOutput.print(CommandErrors.explain(e), commandLine());
                signal.finished(exitCode); // ends the process
                return exitCode;
            }
        }
    }

    private void stop() {
        printStatus((Terminal.isStderrTerminal() ? "\n" : "") + "Stopping and cleaning up...");
        stopped = true;
    }

    final boolean isStopped() {
        return stopped;
    }

    private Duration failoverTimeout() {
        return Duration.ofMillis(client.timeoutMs()).multipliedBy(TIMEOUTS_PER_FAILOVER);
    }

    final void withTopic(Admin admin, NewTopic wanted, Consumer<BenchTopic> measurement) {
        var topic = new BenchTopic(admin, client.bootstrapServers().with(brokers), wanted.name(), failoverTimeout());
        try {
            AdminCommand.await(admin.createTopics(List.of(wanted)).all());
        } catch (TimeoutException | TopicExistsException e) {
            deleteAfterFailure(topic); // the request or its first attempt may have succeeded
            throw e;
        }
        try {
            measurement.accept(topic);
        } catch (RuntimeException | OutOfMemoryError e) {
            deleteAfterFailure(topic);
            throw e;
        }
        topic.delete();
    }

    private void deleteAfterFailure(BenchTopic topic) {
        try {
            topic.delete();
        } catch (CliException notDeleted) {
            warn(String.valueOf(notDeleted.getMessage()));
        }
    }
}
