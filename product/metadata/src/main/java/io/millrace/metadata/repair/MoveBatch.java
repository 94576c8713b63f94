package io.millrace.metadata.repair;

/**
 * The automatic moves that one command has started, changed or cancelled.
 *
 * @param version of the image with that command
 * @param partitions number of partitions whose replicas the command has changed
 */
public record MoveBatch(long version, MoveKind kind, String reason, int partitions) {}
