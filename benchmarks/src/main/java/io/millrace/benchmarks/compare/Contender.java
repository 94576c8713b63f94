package io.millrace.benchmarks.compare;

import java.io.IOException;

/** The servers that a load runs against. Used by one thread. */
interface Contender extends AutoCloseable {
    String name();

    ServerProcesses processes();

    /** @param durable whether a record is flushed before it is acknowledged */
    LoadTopic createTopic(int partitions, boolean durable) throws Exception;

    /** Returns when the topic's files are deleted, so that they do not affect the next measurement. */
    void deleteTopic(LoadTopic topic) throws Exception;

    /** Whether a fetch returns the records that were produced. */
    boolean deliversRecords();

    @Override
    void close() throws IOException;
}
