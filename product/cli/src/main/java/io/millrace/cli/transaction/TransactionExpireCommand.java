package io.millrace.cli.transaction;

import io.millrace.api.teams.ExpireTransactionalIdsCall;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.TimeOption;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace transaction expire}. */
@Command(name = "expire", header = "Remove idle transactional ids before they expire.", description = """
            Ids with an open transaction stay. A producer that still runs with a removed id
            fails at its next transaction, and has to restart.\
            """, footer = """
            Example:
              millrace transaction expire --prefix payments. --idle 1h\
            """)
final class TransactionExpireCommand extends AdminCommand {
    @Option(names = "--prefix", required = true, paramLabel = "PREFIX", description = "The start of the ids.")
    String prefix = "";

    @Option(
            names = "--idle",
            required = true,
            paramLabel = "TIME",
            description = "Only ids that have not been used for this time, such as 30m, 2h or 0.")
    String idle = "";

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Override
    protected void run(Admin admin) {
        if (prefix.isEmpty()) {
            throw CliException.usage("--prefix must not be empty.");
        }
        long idleMs = TimeOption.millis("--idle", idle);
        if (isConfirmed(confirmation, () -> "This removes " + text(expire(admin, idleMs, true)))) {
            int ids = expire(admin, idleMs, false);
            printResult("Removed " + text(ids), "ids", ids);
        }
    }

    private String text(int ids) {
        return ids + (ids == 1 ? " transactional id" : " transactional ids") + " with the prefix '" + prefix + "'.";
    }

    private int expire(Admin admin, long idleMs, boolean onlyCounts) {
        int ids = 0;
        for (Node broker : await(admin.describeCluster().nodes())) {
            var request = new ExpireTransactionalIdsCall.Request(broker.id(), prefix, idleMs, onlyCounts);
            ids += operations(admin)
                    .call(ExpireTransactionalIdsCall.TYPE, request)
                    .ids();
        }
        return ids;
    }
}
