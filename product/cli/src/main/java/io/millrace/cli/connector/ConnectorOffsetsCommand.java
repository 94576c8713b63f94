package io.millrace.cli.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import io.millrace.cli.command.CliException;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code millrace connector offsets}. */
@Command(
        name = "offsets",
        header = "Show the committed offsets of a connector.",
        description = "It continues there after a restart. Each source has its own form of partitions and offsets.",
        footer = """
            Example:
              millrace connector offsets shop-db\
            """)
final class ConnectorOffsetsCommand extends ConnectorSubcommand {
    @Parameters(paramLabel = "NAME", description = "The connector.")
    String name = "";

    @Override
    void run(ConnectorClient connectors) {
        ConnectorList.Row row = connectors.require(name);
        if (row.connector().type().equals(SubmittedQuery.TYPE)) {
            throw CliException.usage(
                    "The query '" + name + "' keeps its offsets in a group. Use 'millrace group describe "
                            + row.connector().consumerGroup() + "'.");
        }
        if (row.connector().type().equals(SubmittedTable.TYPE)) {
            throw CliException.usage(
                    "The table '" + name + "' keeps its offsets in its snapshots. 'millrace group describe "
                            + row.connector().consumerGroup() + "' shows them.");
        }
        List<JsonNode> offsets = parse(connectors.offsets(row).json());
        if (json) {
            offsets.forEach(each ->
                    printJson(JsonText.object("partition", each.path("partition"), "offset", each.path("offset"))));
        } else if (offsets.isEmpty()) {
            print("Connector '" + name + "' has no committed offsets.\n");
        } else {
            var table = new Table("PARTITION", "OFFSET");
            offsets.forEach(each -> table.row(
                    each.path("partition").toString(), each.path("offset").toString()));
            print(table.text());
        }
    }

    private static List<JsonNode> parse(String reply) {
        try {
            return new JsonMapper()
                    .readTree(reply)
                    .path("offsets")
                    .valueStream()
                    .sorted(Comparator.comparing(each -> each.path("partition").toString()))
                    .toList();
        } catch (JsonProcessingException e) {
            throw CliException.failed(
                    "The worker has not answered with JSON: " + e.getOriginalMessage() + ". Read its log.", e);
        }
    }
}
