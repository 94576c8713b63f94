package io.millrace.connect.supervision;

/**
 * Describes one run of a task, from a start to the next stop, as its worker has measured it.
 *
 * @param id differs between runs
 * @param hadRecords whether a source has returned records, or a sink has read some
 * @param storedRecords whether a source has committed records, or has written some without a transaction. False for a sink
 */
record TaskRun(long id, boolean hasFailed, boolean hadRecords, boolean storedRecords) {}
