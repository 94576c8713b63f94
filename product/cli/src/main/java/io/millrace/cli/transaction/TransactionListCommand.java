package io.millrace.cli.transaction;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.cli.transaction.HangingTransactions.OpenTransaction;
import io.millrace.client.TransactionListings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace transaction list}. */
@Command(name = "list", header = "List transactional ids, or hanging transactions.", description = """
    A hanging transaction is open in a partition, but unknown to its coordinator.
    Consumers with read_committed cannot read the records after it. Brokers abort such
    transactions after a while.\
    """, footer = """
        Examples:
          millrace transaction list
          millrace transaction list --open-for 60
          millrace transaction list --hung --json\
        """)
final class TransactionListCommand extends AdminCommand {
    @ArgGroup
    Filter filter = new Filter();

    /** At most one of the two options. */
    static final class Filter {
        @Option(
                names = "--open-for",
                paramLabel = "SECONDS",
                description = "Only transactions that have been open for longer.")
        long openForSeconds = -1;

        @Option(names = "--hung", description = "Only hanging transactions, by partition.")
        boolean hung;
    }

    @Override
    protected void run(Admin admin) {
        if (filter.hung) {
            printHanging(HangingTransactions.find(admin));
            return;
        }
        ListTransactionsOptions options = new ListTransactionsOptions();
        if (filter.openForSeconds >= 0) {
            options.filterOnDuration(TimeUnit.SECONDS.toMillis(filter.openForSeconds));
        }
        List<TransactionListing> transactions = new ArrayList<>(TransactionListings.read(admin, options));
        if (filter.openForSeconds >= 0) {
            transactions.removeIf(transaction -> !TransactionDescribeCommand.isOpen(transaction.state()));
        }
        transactions.sort(Comparator.comparing(TransactionListing::transactionalId));
        if (json) {
            transactions.forEach(transaction -> printJson(JsonText.object(
                    "transactionalId", transaction.transactionalId(),
                    "state", transaction.state().toString(),
                    "producerId", transaction.producerId())));
        } else {
            print(table(transactions));
        }
    }

    private static String table(List<TransactionListing> transactions) {
        if (transactions.isEmpty()) {
            return "There are no transactions.\n";
        }
        var table = new Table("TRANSACTIONAL ID", "STATE", "PRODUCER");
        transactions.forEach(
                transaction -> table.row(transaction.transactionalId(), transaction.state(), transaction.producerId()));
        return table.text();
    }

    private void printHanging(List<OpenTransaction> transactions) {
        if (json) {
            transactions.forEach(transaction -> printJson(JsonText.object(
                    "topic", transaction.partition().topic(),
                    "partition", transaction.partition().partition(),
                    "producerId", transaction.producerId(),
                    "startOffset", transaction.startOffset(),
                    "lastTimestampMs", transaction.lastTimestampMs())));
        } else if (transactions.isEmpty()) {
            print("There are no hanging transactions.\n");
        } else {
            var table = new Table("TOPIC", "PARTITION", "PRODUCER", "START OFFSET");
            transactions.forEach(transaction -> table.row(
                    transaction.partition().topic(),
                    transaction.partition().partition(),
                    transaction.producerId(),
                    transaction.startOffset()));
            print(table.text());
        }
    }
}
