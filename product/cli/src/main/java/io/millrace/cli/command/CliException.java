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

    public static CliException topicNotFound(String topic) {
        return new CliException(
                ExitCode.NOT_FOUND,
                "Topic '" + topic + "' does not exist. List the topics with 'millrace topic list', or create it with"
                        + " 'millrace topic create " + topic + "'.");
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
