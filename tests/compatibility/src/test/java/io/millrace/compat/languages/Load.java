package io.millrace.compat.languages;

import java.util.List;

/**
 * A producer and a group member that run until they are closed. They have a topic of their own, and the group has its name. The values
 * of the records are the numbers from 0 on.
 */
interface Load extends AutoCloseable {
    int PARTITIONS = 3;

    /** The number of records that the producer sends before it waits for their acknowledgements: two for each partition. */
    int ROUND = 2 * PARTITIONS;

    /** Returns the values that the producer regards as delivered. */
    List<String> acknowledged();

    /** Returns the values that the group member has received. */
    List<String> received();

    List<Driver.Member> processes();

    /** Kills the processes. */
    @Override
    default void close() {
        processes().forEach(Driver.Member::close);
    }

    /** The operation "load" of a driver. */
    record OfDriver(Driver.Member driver) implements Load {
        @Override
        public List<String> acknowledged() {
            return driver.values("acknowledged");
        }

        @Override
        public List<String> received() {
            return driver.values("received");
        }

        @Override
        public List<Driver.Member> processes() {
            return List.of(driver);
        }
    }
}
