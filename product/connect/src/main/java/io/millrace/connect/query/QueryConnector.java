package io.millrace.connect.query;

import io.millrace.api.connector.SubmittedQuery;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/** The connector of a submitted query. */
public final class QueryConnector extends ProcessConnector {
    private static final List<String> REQUIRED =
            List.of(SubmittedQuery.QUERY, SubmittedQuery.INTO, SubmittedQuery.GROUP);

    public QueryConnector() {
        super(SubmittedQuery.QUERY);
    }

    @Override
    ConfigDef keys() {
        var keys = new ConfigDef();
        define(keys, SubmittedQuery.QUERY, "One SELECT statement, as for 'millrace sql'.");
        SubmittedQuery.OPTIONS.forEach(
                key -> define(keys, key, "As " + SubmittedQuery.option(key) + " of 'millrace sql'."));
        return keys;
    }

    private static void define(ConfigDef keys, String key, String description) {
        keys.define(
                key,
                ConfigDef.Type.STRING,
                REQUIRED.contains(key) ? ConfigDef.NO_DEFAULT_VALUE : null,
                ConfigDef.Importance.HIGH,
                description);
    }

    @Override
    public boolean alterOffsets(Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
        throw new UnsupportedOperationException(
                "A query keeps its offsets in its group. Use 'millrace group reset GROUP --from START'");
    }
}
