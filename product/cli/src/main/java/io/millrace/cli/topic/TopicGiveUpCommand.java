package io.millrace.cli.topic;

import io.millrace.api.admin.GiveUpCall;
import io.millrace.api.admin.GiveUpCall.Offsets;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.DamageRow;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.ActivityClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace topic give-up}. */
@Command(
        name = "give-up",
        header = "Give up damaged records of which no replica has a copy.",
        description = """
            The records at the damaged offsets are gone for good, and
            consumers and followers continue behind them. No other record is deleted.
            In a compacted topic, a key whose latest record is lost has its previous value again.
            Each broker first asks the other replicas once more, and refuses while one that
            may be intact does not answer.\
            """,
        footer = """
            Examples:
              millrace topic give-up orders --dry-run
              millrace topic give-up orders --partition 3 --yes\
            """)
final class TopicGiveUpCommand extends AdminCommand {
    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    String topic = "";

    @Option(names = "--partition", paramLabel = "N", description = "Only this partition. Default: all.")
    @Nullable
    Integer partition;

    @Mixin
    Confirmation.WithExecute confirmation = new Confirmation.WithExecute();

    @Option(
            names = "--force",
            description =
                    "Also if a replica that may be intact does not answer. If it returns, it keeps its records at these offsets.")
    boolean force;

    @Option(
            names = "--abort-transactions",
            description =
                    "Also if a transaction's marker may be lost and its result is unknown. Consumers with read_committed then no longer get its records.")
    boolean abortTransactions;

    /** The offsets that replicas have given up, by partition. A later replica copies the gaps there, and no records. */
    private final Map<Integer, List<Offsets>> lost = new HashMap<>();

    private final NavigableMap<Integer, CliException> refusals = new TreeMap<>();

    @Override
    protected void run(Admin admin) {
        TopicDescription description = describeTopic(admin, topic);
        if (partition != null
                && (partition < 0 || partition >= description.partitions().size())) {
            throw CliException.usage("Topic " + topic + " has no partition " + partition + ". Its last one is "
                    + (description.partitions().size() - 1) + '.');
        }
        ActivityReport<DamageRow> report = ActivityClient.read(admin, Subject.DAMAGE, topic, DamageRow.class);
        List<DamageRow> rows = selected(report);
        boolean execute = !confirmation.isDryRun();
        if (!rows.isEmpty()) {
            confirmation.ask(() -> change(rows));
        }
        Table table = new Table("PARTITION", "FIRST-OFFSET", "LAST-OFFSET", "BROKER", execute ? "RESULT" : "STATE");
        List<Map<String, Object>> ranges = new ArrayList<>();
        try {
            for (DamageRow row : rows) {
                for (RangePart part : execute
                        ? giveUpUnlessRefused(admin, row)
                        : List.of(new RangePart(row.firstOffset(), row.lastOffset(), row.state()))) {
                    table.row(
                            row.partition(),
                            part.first(),
                            part.last(),
                            row.broker(),
                            part.state().replace('_', ' '));
                    ranges.add(fields(row, part));
                }
            }
        } finally {
            if (!json && !ranges.isEmpty()) {
                print(table.text());
            }
        }
        if (!refusals.isEmpty()) {
            CliException first = refusals.firstEntry().getValue();
            throw CliException.failed(
                    first.getMessage() + "\nThese partitions are still damaged: " + refusals.keySet() + '.', first);
        }
        printResult(
                summary(rows) + missing(report.missingBrokers()),
                "topic",
                topic,
                "executed",
                execute,
                "ranges",
                ranges,
                "missingBrokers",
                report.missingBrokers());
    }

    private String change(List<DamageRow> rows) {
        return rows.stream()
                .map(row -> "\n  partition " + row.partition() + " on broker " + row.broker() + ": " + row.firstOffset()
                        + " to " + row.lastOffset())
                .collect(Collectors.joining(
                        "",
                        "This gives up the records of topic " + topic
                                + " at these offsets for good, unless a running replica has them:",
                        ""));
    }

    private List<DamageRow> selected(ActivityReport<DamageRow> report) {
        return report.rows().stream()
                .filter(row -> partition == null || row.partition() == partition)
                .sorted(Comparator.comparingInt(DamageRow::partition).thenComparingLong(DamageRow::firstOffset))
                .toList();
    }

    private static Map<String, Object> fields(DamageRow row, RangePart part) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("partition", row.partition());
        fields.put("firstOffset", part.first());
        fields.put("lastOffset", part.last());
        fields.put("broker", row.broker());
        fields.put("state", part.state());
        return fields;
    }

    /** A refusal ends the work only for its partition. */
    private List<RangePart> giveUpUnlessRefused(Admin admin, DamageRow row) {
        try {
            return refusals.containsKey(row.partition()) ? List.of() : giveUp(admin, row);
        } catch (CliException refused) {
            refusals.put(row.partition(), refused);
            return List.of();
        }
    }

    private List<RangePart> giveUp(Admin admin, DamageRow row) {
        var whole = new Offsets(row.firstOffset(), row.lastOffset());
        var request = new GiveUpCall.Request(
                row.broker(), topic, row.partition(), whole.first(), whole.last(), force, abortTransactions);
        List<Offsets> givenUp;
        try {
            GiveUpCall.Result result = operations(admin).call(GiveUpCall.TYPE, request);
            givenUp = result.ranges();
            result.aborted()
                    .forEach(
                            offsets -> warn(
                                    "In partition " + row.partition() + ", a transaction within the offsets " + offsets
                                            + " was aborted, because its marker may be lost. If it continued behind the damage, consumers with read_committed get only that part."));
        } catch (PolicyViolationException refused) {
            throw CliException.failed(String.valueOf(refused.getMessage()), refused);
        } catch (CorruptRecordException | KafkaStorageException | ReplicaNotAvailableException e) {
            throw CliException.failed(
                    "Cannot give up the offsets " + whole + " of partition " + row.partition() + " on broker "
                            + row.broker() + ": " + e.getMessage()
                            + ". See that broker's log, and run the command again.",
                    e);
        } catch (ResourceNotFoundException _) {
            givenUp = List.of();
        }
        if (!givenUp.equals(List.of(whole))
                && selected(ActivityClient.read(admin, Subject.DAMAGE, topic, DamageRow.class)).stream()
                        .anyMatch(now -> overlap(now, row))) {
            throw CliException.failed("The damage of partition " + row.partition() + " reaches beyond the offsets "
                    + whole + ". Run the command again.");
        }
        List<Offsets> ofPartition = lost.computeIfAbsent(row.partition(), _ -> new ArrayList<>());
        ofPartition.addAll(givenUp);
        return RangePart.split(whole, ofPartition);
    }

    private static boolean overlap(DamageRow one, DamageRow other) {
        return one.broker() == other.broker()
                && one.partition() == other.partition()
                && one.firstOffset() <= other.lastOffset()
                && other.firstOffset() <= one.lastOffset();
    }

    private String summary(List<DamageRow> rows) {
        if (rows.isEmpty()) {
            return "No damaged records are known. 'millrace cluster verify --topic " + topic + "' looks for some.";
        }
        if (confirmation.isDryRun()) {
            boolean isAwaited = !force && rows.stream().anyMatch(DamageRow::awaitsReplica);
            return "Nothing was changed. To lose the records at these offsets for good, add "
                    + confirmation.executeOption() + '.'
                    + (isAwaited
                            ? " A replica that may have them does not answer, so that also needs --force. Start its broker instead if you can."
                            : "");
        }
        if (lost.values().stream().allMatch(List::isEmpty)) {
            return "Nothing was given up, because a last attempt has repaired the damage.";
        }
        return "Consumers continue behind the offsets that were given up."
                + (force
                        ? " If a stopped replica has records at these offsets, it keeps them, and consumers get them while it leads."
                        : "");
    }

    private static String missing(List<Integer> brokers) {
        return brokers.isEmpty() ? "" : " The brokers " + brokers + " did not report their damage.";
    }
}
