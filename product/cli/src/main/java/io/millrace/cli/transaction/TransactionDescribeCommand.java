package io.millrace.cli.transaction;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace transaction describe}. */
@Command(name = "describe", header = "Show the producer and the partitions of a transaction.", footer = """
    Examples:
      millrace transaction describe billing-1
      millrace transaction describe billing-1 --json\
    """)
final class TransactionDescribeCommand extends AdminCommand {
    @Parameters(paramLabel = "ID", description = "The transactional.id of the producer.")
    String transactionalId = "";

    @Override
    protected void run(Admin admin) {
        TransactionDescription transaction = describe(admin, transactionalId);
        List<TopicPartition> partitions =
                transaction.topicPartitions().stream().sorted(PARTITION_ORDER).toList();
        printTextOrJson(text(transaction, partitions), toJson(transaction, partitions));
    }

    static TransactionDescription describe(Admin admin, String transactionalId) {
        return await(
                admin.describeTransactions(List.of(transactionalId)).description(transactionalId),
                TransactionalIdNotFoundException.class,
                new CliException(
                        ExitCode.NOT_FOUND,
                        "Transactional id '" + transactionalId
                                + "' does not exist. List them with 'millrace transaction list'."));
    }

    static boolean isOpen(TransactionState state) {
        return switch (state) {
            case ONGOING, PREPARE_COMMIT, PREPARE_ABORT, PREPARE_EPOCH_FENCE -> true;
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT, UNKNOWN -> false;
        };
    }

    private String text(TransactionDescription transaction, List<TopicPartition> partitions) {
        OptionalLong start = transaction.transactionStartTimeMs();
        String header = "Transactional id " + transactionalId + "  state " + transaction.state() + "  producer "
                + transaction.producerId() + "  epoch " + transaction.producerEpoch() + "  timeout "
                + transaction.transactionTimeoutMs() + " ms"
                + (isOpen(transaction.state()) && start.isPresent()
                        ? "  open since " + Instant.ofEpochMilli(start.getAsLong())
                        : "")
                + "\n";
        if (partitions.isEmpty()) {
            return header;
        }
        var table = new Table("TOPIC", "PARTITION");
        partitions.forEach(partition -> table.row(partition.topic(), partition.partition()));
        return header + "\n" + table.text();
    }

    private Map<String, @Nullable Object> toJson(TransactionDescription transaction, List<TopicPartition> partitions) {
        return JsonText.object(
                "transactionalId", transactionalId,
                "state", transaction.state().toString(),
                "producerId", transaction.producerId(),
                "producerEpoch", transaction.producerEpoch(),
                "timeoutMs", transaction.transactionTimeoutMs(),
                "startTimeMs", transaction.transactionStartTimeMs().orElse(-1),
                "coordinator", transaction.coordinatorId(),
                "partitions",
                        partitions.stream()
                                .map(partition ->
                                        JsonText.object("topic", partition.topic(), "partition", partition.partition()))
                                .toList());
    }
}
