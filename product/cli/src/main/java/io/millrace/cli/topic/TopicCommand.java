package io.millrace.cli.topic;

import io.millrace.cli.command.CommandGroup;
import io.millrace.cli.report.TopicDeletedCommand;
import io.millrace.cli.report.TopicTopCommand;
import io.millrace.cli.report.TopicUnknownCommand;
import io.millrace.cli.report.TopicWritersCommand;
import picocli.CommandLine.Command;

/** {@code millrace topic}. */
@Command(
        name = "topic",
        header = "Create, list, describe, alter, delete and restore topics.",
        subcommands = {
            TopicCreateCommand.class,
            TopicListCommand.class,
            TopicDescribeCommand.class,
            TopicTopCommand.class,
            TopicWritersCommand.class,
            TopicAlterCommand.class,
            TopicPinCommand.class,
            TopicDeleteCommand.class,
            TopicDeletedCommand.class,
            TopicUndeleteCommand.class,
            TopicUnknownCommand.class,
            TopicAdoptCommand.class,
            TopicDiscardCommand.class,
            TopicPurgeCommand.class,
            TopicGiveUpCommand.class
        },
        footer = """
            Examples:
              millrace topic create orders --partitions 6
              millrace topic describe orders\
            """)
public final class TopicCommand extends CommandGroup {}
