package io.millrace.cli.quota;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace quota}. */
@Command(
        name = "quota",
        header = "Limit what users, client ids and IP addresses may use of each broker.",
        subcommands = {QuotaSetCommand.class, QuotaListCommand.class, QuotaRemoveCommand.class},
        footer = """
            Examples:
              millrace quota set --user ann --produce 10M --consume 20M
              millrace quota list\
            """)
public final class QuotaCommand extends CommandGroup {}
