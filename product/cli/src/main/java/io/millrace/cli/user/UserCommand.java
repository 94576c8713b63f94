package io.millrace.cli.user;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace user}. */
@Command(
        name = "user",
        header = "Create, list and delete users for clients with passwords.",
        subcommands = {UserCreateCommand.class, UserListCommand.class, UserDeleteCommand.class},
        footer = """
            Examples:
              millrace user create ann
              millrace user list\
            """)
public final class UserCommand extends CommandGroup {}
