package io.millrace.cli.command;

/** Exit codes of the {@code millrace} command. Scripts rely on them, and the help lists them. */
public final class ExitCode {
    public static final int DONE = 0;
    /** The broker rejected the request, or the operation failed. */
    public static final int FAILED = 1;
    /** Invalid options, values or configuration. Nothing was attempted. */
    public static final int USAGE = 2;
    /** No broker responded. */
    public static final int UNREACHABLE = 3;
    /** The topic, partition, record, group, transaction, user, broker or file does not exist. */
    public static final int NOT_FOUND = 4;

    /** A dry run of {@code apply} has found that the cluster differs from the files. */
    public static final int CHANGES_PENDING = 5;

    private ExitCode() {}
}
