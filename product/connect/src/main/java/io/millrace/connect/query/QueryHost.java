package io.millrace.connect.query;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The worker's rules for the processes of queries.
 *
 * @param command starts a program that takes the arguments of {@code millrace} as the first line of its input, and ends with that input
 * @param options of {@code millrace sql} for all queries, such as their memory
 * @param client the properties of Kafka's clients
 */
public record QueryHost(List<String> command, List<String> options, Map<String, Object> client) {
    /** Kafka Connect creates connectors by reflection, and gives them nothing of the worker. */
    private static final AtomicReference<@Nullable QueryHost> INSTALLED = new AtomicReference<>();

    public QueryHost withConnection(Map<String, Object> connection) {
        Map<String, Object> all = new HashMap<>(client);
        all.putAll(connection);
        return new QueryHost(command, options, all);
    }

    public void install() {
        INSTALLED.set(this);
    }

    static QueryHost installed() {
        QueryHost host = INSTALLED.get();
        if (host == null) {
            throw new ConnectException("Queries run only in the workers of 'millrace connect'");
        }
        return host;
    }

    /** A space keeps a query from counting as an option, or as the name of a file with further arguments. */
    List<String> arguments(Map<String, String> config, List<String> more) {
        boolean isTable = SubmittedTable.isTable(config);
        List<String> arguments = new ArrayList<>(isTable ? List.of("table", "create") : List.of("sql"));
        arguments.add("--bootstrap=" + client.get("bootstrap.servers"));
        client.forEach((key, value) -> arguments.add("--property=" + key + '=' + value));
        arguments.addAll(options);
        arguments.addAll(more);
        for (String key : isTable ? SubmittedTable.OPTIONS : SubmittedQuery.OPTIONS) {
            if (config.get(key) != null) {
                arguments.add(SubmittedQuery.option(key) + '=' + config.get(key));
            }
        }
        String query = Objects.toString(config.get(isTable ? SubmittedTable.TABLE : SubmittedQuery.QUERY), "");
        arguments.add(query.matches("(?s)[-@].*") ? ' ' + query : query);
        return arguments;
    }
}
