package io.millrace.cli.cluster;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.DamageRow;
import io.millrace.api.report.VerifyCall;
import io.millrace.api.report.VerifyCall.Target;
import io.millrace.api.report.VerifyRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.records.UnreadableOffsets;
import io.millrace.system.Amounts;
import io.millrace.system.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace cluster verify}. */
@Command(
        name = "verify",
        header = "Check all records on the disks of all brokers and in the object store now.",
        description = """
        Each broker reads its segments and indexes, as its background check does. Damaged
        records are repaired from other replicas, and damaged indexes are rebuilt.
        Compressed batches that consumers cannot read are listed, and stay as they are.
        If the command is interrupted, the brokers stop after a minute.
        With tiered storage they also download the remote segments and the latest
        restore point, and upload again what is missing or damaged there.\
        """,
        footer = """
        Examples:
          millrace cluster verify
          millrace cluster verify --topic orders --throttle 20
        Exit codes:
          0  all records are intact or repaired
          1  records are damaged or unreadable, or a broker was not checked completely\
        """)
final class ClusterVerifyCommand extends AdminCommand {
    private static final Backoff BACKOFF = new Backoff(50, 1_000);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Check only this topic.")
    String topic = "";

    @Option(
            names = "--throttle",
            paramLabel = "MIB",
            description = "Limit for reading in MiB per second for each broker. Default: 200.")
    int throttleMib = 200;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for repairs in progress after the check. Default: 60.")
    int waitSeconds = 60;

    @Option(
            names = "--no-download",
            description =
                    "Look for all objects in the object store and read their indexes, but do not download their records.")
    boolean skipsDownloads;

    private long pollMs = BACKOFF.firstMs();
    private long progressNanos = System.nanoTime();

    @Override
    protected void run(Admin admin) {
        if (throttleMib < 1 || waitSeconds < 0) {
            throw CliException.usage(
                    throttleMib < 1
                            ? "--throttle must be at least 1, but it is " + throttleMib + '.'
                            : "--wait must be at least 0, but it is " + waitSeconds + '.');
        }
        if (!topic.isEmpty()) {
            describeTopic(admin, topic);
        }
        VerifyProgress progress = check(admin, Target.LOGS);
        ActivityReport<DamageRow> damage = awaitRepairs(admin);
        List<VerifyRow> brokers = progress.results();
        show(brokers, damage.rows());
        List<UnreadableOffsets> unreadable = brokers.stream()
                .flatMap(row -> row.unreadable().stream())
                .distinct()
                .toList();
        showUnreadable(unreadable);
        var store = StoreVerification.run(admin, topic, !skipsDownloads, target -> check(admin, target));
        showStore(store);
        List<Integer> unchecked = Stream.concat(
                        store.unchecked().stream(),
                        brokers.stream()
                                .filter(row -> !row.failure().isEmpty()
                                        || damage.missingBrokers().contains(row.broker()))
                                .map(VerifyRow::broker))
                .distinct()
                .sorted()
                .toList();
        List<String> failures = failures(damage, store.lost(), unchecked);
        if (!unreadable.isEmpty()) {
            boolean hasMore = brokers.stream()
                    .anyMatch(row -> row.unreadableRanges() > row.unreadable().size());
            failures.add("Ranges that Java consumers cannot read: " + (hasMore ? "more than " : "") + unreadable.size()
                    + '.');
        }
        if (!failures.isEmpty()) {
            throw CliException.failed(String.join(" ", failures));
        }
        if (!json) {
            String intact = skipsDownloads && !store.brokers().isEmpty()
                    ? "\nAll local records are intact, and all remote segments exist.\n"
                    : "\nAll records are intact.\n";
            print(
                    progress.sum(VerifyRow::damagedRanges) == 0 && !store.hasRepaired()
                            ? intact
                            : "\nAll damaged records are repaired.\n");
        }
    }

    private VerifyProgress check(Admin admin, Target target) {
        var request =
                new VerifyCall.Request(ThreadLocalRandom.current().nextLong(1L << 59), (long) throttleMib << 20, topic);
        VerifyProgress progress = new VerifyProgress();
        pollMs = BACKOFF.firstMs();
        while (true) {
            progress.add(operations(admin).find(target.type(), request).orElseThrow(ClusterVerifyCommand::unsupported));
            if (progress.hasEnded()) {
                return progress;
            }
            pause(
                    target == Target.LOGS
                            ? progress.text()
                            : "Checking the object store. Downloaded "
                                    + Amounts.bytes((double) progress.sum(VerifyRow::bytes)) + '.');
        }
    }

    private ActivityReport<DamageRow> awaitRepairs(Admin admin) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        while (true) {
            ActivityReport<DamageRow> damage = ActivityClient.read(admin, Subject.DAMAGE, topic, DamageRow.class);
            long repairing =
                    damage.rows().stream().filter(DamageRow::repairsItself).count();
            if (repairing == 0 || System.nanoTime() - deadlineNanos >= 0) {
                return damage;
            }
            pause("Ranges that are being repaired: " + repairing + '.');
        }
    }

    private static CliException unsupported() {
        return CliException.failed(
                "The broker cannot check its logs on request: it is Apache Kafka, or an older Millrace. 'millrace log verify PATH' checks the files on its machine.");
    }

    private void pause(String progress) {
        if (System.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = System.nanoTime();
            printStatus(progress);
        }
        try {
            Thread.sleep(pollMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CliException.failed("The check was interrupted.", e);
        }
        pollMs = BACKOFF.nextMs(pollMs);
    }

    private void show(List<VerifyRow> brokers, List<DamageRow> damage) {
        if (json) {
            brokers.forEach(row -> printJson("broker", row));
            damage.forEach(row -> printJson("damage", row));
            return;
        }
        var table = new Table("BROKER", "LOGS", "SIZE", "DAMAGED RANGES", "REBUILT INDEXES", "RESULT");
        for (VerifyRow row : brokers) {
            table.row(
                    row.broker(),
                    row.finishedLogs(),
                    Amounts.bytes((double) row.bytes()),
                    row.damagedRanges(),
                    row.rebuiltIndexes(),
                    row.failure().isEmpty() ? "checked" : row.failure());
        }
        print(table.text());
        damage.forEach(
                row -> print('\n' + Table.printable(row.finding()) + "\n-> " + Table.printable(row.action()) + '\n'));
    }

    private void showUnreadable(List<UnreadableOffsets> ranges) {
        for (UnreadableOffsets range : ranges) {
            if (json) {
                printJson("unreadable", range);
            } else {
                print('\n' + Table.printable(range.finding()) + "\n-> " + Table.printable(range.action()) + '\n');
            }
        }
    }

    private void showStore(StoreVerification store) {
        if (json) {
            store.brokerFields().forEach(this::printJson);
            store.losses().rows().forEach(row -> printJson("lostObjects", row));
        } else {
            print(store.text());
        }
    }

    private void printJson(String type, Record row) {
        Map<String, @Nullable Object> object = JsonText.object("type", type);
        object.putAll(RecordJson.fields(row));
        object.remove("unreadable"); // each of these ranges has a line of its own
        printJson(object);
    }

    private static List<String> failures(ActivityReport<DamageRow> damage, long lost, List<Integer> unchecked) {
        List<String> parts = new ArrayList<>();
        if (!damage.rows().isEmpty()) {
            parts.add("Damaged ranges that are not repaired: " + (damage.truncated() ? "more than " : "")
                    + damage.rows().size() + '.');
        }
        if (lost > 0) {
            parts.add("Losses in the object store: " + lost + '.');
        }
        if (!unchecked.isEmpty()) {
            parts.add("Brokers that were not checked completely: " + Amounts.brokers(unchecked)
                    + ". Run this again when 'millrace doctor' finds them in order.");
        }
        return parts;
    }
}
