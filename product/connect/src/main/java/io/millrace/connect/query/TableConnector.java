package io.millrace.connect.query;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.api.connector.SubmittedTable;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;

/** The connector of a submitted Iceberg table. Its writer runs in a process like that of a query. */
public final class TableConnector extends ProcessConnector {
    public TableConnector() {
        super(SubmittedTable.TABLE);
    }

    @Override
    ConfigDef keys() {
        var keys = new ConfigDef()
                .define(
                        SubmittedTable.TABLE,
                        ConfigDef.Type.STRING,
                        ConfigDef.Importance.HIGH,
                        "The name of the table.");
        SubmittedTable.OPTIONS.forEach(key -> keys.define(
                key,
                ConfigDef.Type.STRING,
                null,
                ConfigDef.Importance.MEDIUM,
                "As " + SubmittedQuery.option(key) + " of 'millrace table create NAME'."));
        return keys;
    }

    /** The default of the command is a directory beside the user, which means nothing on a worker. */
    @Override
    Optional<String> problem(Map<String, String> config) {
        return config.get(SubmittedTable.LOCATION) == null && config.get(SubmittedTable.CATALOG) == null
                ? Optional.of("A table needs the setting location, such as s3://BUCKET/orders, or catalog.")
                : super.problem(config);
    }

    @Override
    public boolean alterOffsets(Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
        throw new UnsupportedOperationException(
                "A table keeps its offsets in its snapshots. To start again, create a table with another name");
    }
}
