package io.millrace.cli.sql;

import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.cli.command.CliException;
import io.millrace.cli.connector.ConnectorClient;
import io.millrace.sql.continuous.Pipeline;
import io.millrace.sql.continuous.WindowRules;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Hands a continuous query to the workers, which check it before they replace the group's query. */
record QuerySubmission(SqlCommand options, ParseResult given) {
    /** Returns the line for the user. */
    String run(Pipeline pipeline) {
        String name = SubmittedQuery.connectorName(pipeline.group());
        try (var connectors = new ConnectorClient(options.client, options.continuous.workers)) {
            Optional<ConnectorList.Row> existing = connectors.find(name);
            if (existing.filter(row -> !row.connector().type().equals(SubmittedQuery.TYPE))
                    .isPresent()) {
                throw CliException.failed(
                        "The connector '" + name + "' exists, and is no query. Choose another --group.");
            }
            connectors.put(name, config(pipeline), true);
            String state =
                    connectors.awaitOutput(name, pipeline.output()).verdict().state();
            return (existing.isPresent() ? "Replaced the query of" : "Submitted the query as") + " connector '" + name
                    + "'. It is " + state + '.';
        }
    }

    /** The time zone is that of this command, so that the rows are the same on every worker. */
    private Map<String, String> config(Pipeline pipeline) {
        Map<String, String> config = new TreeMap<>();
        config.put("connector.class", SubmittedQuery.CONNECTOR_CLASS);
        config.put(SubmittedQuery.QUERY, pipeline.sql());
        config.put(SubmittedQuery.TIME_ZONE, SubmittedQuery.timeZone(ZoneId.systemDefault()));
        for (String key : SubmittedQuery.OPTIONS) {
            OptionSpec option = given.matchedOption(SubmittedQuery.option(key));
            if (option != null) {
                config.put(
                        key,
                        option.typeInfo().isBoolean()
                                ? String.valueOf(option.<Boolean>getValue())
                                : option.stringValues().getLast());
            }
        }
        WindowRules windows = pipeline.windows();
        if (windows != null) { // it commits when a window is complete
            long waitMs = windows.sizeMs() + windows.graceMs() + windows.idleMs();
            config.put(ConnectorVerdict.STALL_KEY, Long.toString(waitMs + ConnectorVerdict.STALL_MS_DEFAULT));
        }
        return config;
    }
}
