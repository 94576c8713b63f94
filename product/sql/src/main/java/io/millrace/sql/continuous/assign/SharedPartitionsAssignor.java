package io.millrace.sql.continuous.assign;

import java.util.Map;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Configurable;

/** Divides the partitions among the processes of one query without windows. */
public final class SharedPartitionsAssignor extends RangeAssignor implements Configurable {
    /** The consumer's property with the hash of the query. */
    public static final String QUERY_CONFIG = "millrace.sql.query";

    private String name = "";

    @Override
    public void configure(Map<String, ?> config) {
        name = "millrace-sql-" + config.get(QUERY_CONFIG);
    }

    @Override
    public String name() {
        return name;
    }
}
