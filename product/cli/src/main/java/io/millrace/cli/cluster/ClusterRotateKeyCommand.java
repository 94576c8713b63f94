package io.millrace.cli.cluster;

import io.millrace.api.admin.KeyRotationCalls;
import io.millrace.api.admin.KeyRotationCalls.Status;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.ClusterKeyRotation.Phase;
import io.millrace.protocol.operation.OperationType.Empty;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace cluster rotate-key}. */
@Command(
        name = "rotate-key",
        header = "Replace the cluster key while the cluster runs.",
        description = """
            The controller creates a key and sends it to each broker. When all have stored it,
            they stop accepting the old key, and close the connections that used it. Clients
            stay connected, and no broker restarts.

            The brokers finish a rotation by themselves, also if this command ends. They wait
            for a broker that is down. While a rotation runs, the command waits for that one
            and starts no other. It exits with 1 if the rotation is unfinished after --timeout.\
            """,
        footer = """
            Examples:
              millrace cluster rotate-key --dry-run
              millrace cluster rotate-key --yes
              millrace cluster rotate-key --status --json\
            """)
final class ClusterRotateKeyCommand extends AdminCommand {
    private static final long POLL_MS = 200;

    @Option(names = "--status", description = "Only show the state of the latest rotation.")
    boolean statusOnly;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        Status before = operations(admin)
                .find(KeyRotationCalls.DESCRIBE, new Empty())
                .orElseThrow(
                        () -> CliException.failed(
                                "The broker that answered cannot rotate the cluster key: it is Apache Kafka, or an older Millrace. Upgrade all brokers, and run 'millrace cluster upgrade'."));
        if (statusOnly) {
            confirmation.refuseDryRun("--status");
            print(before, "");
            return;
        }
        if (before.obstacle().isPresent()) {
            throw CliException.failed(
                    "Cannot rotate the cluster key. " + before.obstacle().get() + '.');
        }
        if (!isConfirmed(confirmation, () -> change(admin))) {
            return;
        }
        // A call that the client repeats, or that follows the end of the running rotation, starts one more. That does
        // no harm.
        Status started = operations(admin).call(KeyRotationCalls.ROTATE, new Empty());
        Status last = awaitEnd(admin, started);
        if (isRunning(last)) {
            throw CliException.failed(text(last.rotation())
                    + " The brokers continue by themselves. To follow them, run: millrace cluster rotate-key --status");
        }
        print(last, nextSteps(last));
    }

    /** Lists the brokers, because one that an intruder has added would get the new key too. */
    private static String change(Admin admin) {
        return allBrokers(admin).stream()
                .sorted(Comparator.comparingInt(Node::id))
                .map(broker -> "  " + broker.id() + "  " + Utils.formatAddress(broker.host(), broker.port())
                        + (broker.isFenced() ? "  is down; the rotation waits for it" : ""))
                .collect(Collectors.joining(
                        "\n",
                        "This replaces the cluster key. Copies of the old key stop working. These brokers get the new key:\n",
                        ""));
    }

    /** A broker that has not caught up can answer with an older state, which must not count as the end. */
    private Status awaitEnd(Admin admin, Status started) {
        long startNanos = System.nanoTime();
        Status last = started;
        while (isRunning(last) && System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(client.timeoutMs())) {
            Time.SYSTEM.sleep(POLL_MS);
            try {
                Status answer = operations(admin).call(KeyRotationCalls.DESCRIBE, new Empty());
                last = version(answer) > version(last) ? answer : last;
            } catch (RetriableException e) {
                warn("Cannot read the state of the rotation: " + e.getMessage());
            }
        }
        return last;
    }

    private static long version(Status status) {
        return status.rotation().map(ClusterKeyRotation::version).orElse(0L);
    }

    private static boolean isRunning(Status status) {
        return status.rotation().filter(each -> each.phase() != Phase.DONE).isPresent();
    }

    private void print(Status status, String advice) {
        Optional<ClusterKeyRotation> rotation = status.rotation();
        printResult(
                text(rotation) + advice,
                "state",
                rotation.map(each -> each.phase().name()).orElse("NEVER"),
                "rotation",
                rotation.map(ClusterKeyRotation::number).orElse(0),
                "started",
                rotation.map(ClusterRotateKeyCommand::start).orElse(null),
                "fingerprint",
                rotation.map(ClusterKeyRotation::fingerprint)
                        .filter(name -> !name.isEmpty())
                        .orElse(null),
                "waitingFor",
                rotation.map(ClusterKeyRotation::waitingFor).orElse(List.of()),
                "ownAuthority",
                status.hasAuthority());
    }

    private static String start(ClusterKeyRotation rotation) {
        return Instant.ofEpochMilli(rotation.startMs())
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
    }

    private static String text(Optional<ClusterKeyRotation> latest) {
        if (latest.isEmpty()) {
            return "The cluster key has never been rotated.";
        }
        ClusterKeyRotation rotation = latest.get();
        String name = "Rotation " + rotation.number() + " of the cluster key, started at " + start(rotation) + ", ";
        String brokers = (rotation.waitingFor().size() == 1 ? "broker " : "brokers ")
                + rotation.waitingFor().stream().map(String::valueOf).collect(Collectors.joining(", "));
        String ifDown = " If a broker is down, start it, or remove it with 'millrace cluster remove ID'.";
        return switch (rotation.phase()) {
            case DISTRIBUTING ->
                name + "waits for " + brokers + " to store the new key. The old key still works." + ifDown;
            case RETIRING ->
                name + "waits for " + brokers + " to drop the old key." + ifDown
                        + " If it has joined with the old key meanwhile, start it with a new copy in --join-key-file.";
            case DONE -> name + "is done. No broker accepts the old key.";
        };
    }

    private static String nextSteps(Status status) {
        return "\nNew brokers need the new key. Replace your copies, such as join.key or a Kubernetes Secret, from meta/cluster.key of any broker."
                + (status.hasAuthority()
                        ? "\nThe cluster's certificate authority, which is in the same file, is unchanged, because clients trust it. If the old file has leaked, replace the authority too, as the page Security of the manual shows."
                        : "");
    }
}
