package io.millrace.cli.command;

import java.io.Serial;

/** A failure whose message the user reads as it is: the cause in one line, and the next step. */
public final class CliException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int exitCode;

    public CliException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public CliException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** The options or the configuration are invalid. */
    public static CliException usage(String message) {
        return new CliException(ExitCode.USAGE, message);
    }

    public static CliException usage(String message, Throwable cause) {
        return new CliException(ExitCode.USAGE, message, cause);
    }

    /** The operation has failed or was rejected. */
    public static CliException failed(String message) {
        return new CliException(ExitCode.FAILED, message);
    }

    public static CliException failed(String message, Throwable cause) {
        return new CliException(ExitCode.FAILED, message, cause);
    }

    public static CliException topicNotFound(String topic) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Topic '" + topic + "' does not exist. List the topics with 'millrace topic list', or create it with"
                        + " 'millrace topic create " + topic + "'.");
    }

    public static CliException tableNotFound(String table) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Table '" + table
                        + "' does not exist, or you may not read its topic. List the tables with 'millrace table status'.");
    }

    public static CliException groupNotFound(String group) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Group '" + group + "' does not exist. List the groups with 'millrace group list'.");
    }

    public int exitCode() {
        return exitCode;
    }
}
