package io.millrace.cli.table;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace table}. */
@Command(
        name = "table",
        header = "Keep topics in Apache Iceberg tables.",
        description =
                "A table gets each committed record once, and maintains its files. Spark, pyiceberg and 'millrace sql' read it.",
        subcommands = {TableCreateCommand.class, TableStatusCommand.class, TableDeleteCommand.class},
        footer = """

                Examples:
                  millrace table create orders
                  millrace table status
                  millrace sql "SELECT count(*) FROM iceberg.orders"\
                """)
public final class TableCommand extends CommandGroup {}
