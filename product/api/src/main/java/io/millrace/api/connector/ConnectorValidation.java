package io.millrace.api.connector;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Map;

/** The result of Kafka Connect's validation of a configuration: the settings of the connector with their errors. It repeats no value. */
public record ConnectorValidation(List<Setting> settings) {
    public static final OperationType<Request, ConnectorValidation> TYPE =
            OperationType.json("ValidateConnector", Request.class, ConnectorValidation.class);

    /**
     * @param workers the group of workers
     * @param config a hidden value stands for the stored one of the connector that the key {@code name} names
     */
    public record Request(String workers, Map<String, String> config) {
        /** Leaves out the configuration, which can have passwords. */
        @Override
        public String toString() {
            return "validate connector " + config.getOrDefault("name", "") + " of workers " + workers;
        }
    }

    /**
     * @param isSecret whether the plug-in declares it as a password
     * @param defaultValue empty without one
     * @param choices the values that the plug-in recommends
     */
    public record Setting(
            String key,
            boolean isRequired,
            boolean isImportant,
            boolean isSecret,
            String defaultValue,
            String documentation,
            List<String> choices,
            List<String> errors) {}

    private record Response(List<Entry> configs) {}

    /** @param definition empty for a key that has an error, but that no plug-in declares */
    private record Entry(Map<String, Object> definition, Map<String, Object> value) {
        Setting toSetting() {
            return new Setting(
                    String.valueOf(definition.getOrDefault("name", value.getOrDefault("name", ""))),
                    defined("required").equals("true"),
                    defined("importance").equals("HIGH"),
                    defined("type").equals("PASSWORD"),
                    defined("default_value"),
                    defined("documentation"),
                    texts("recommended_values"),
                    texts("errors"));
        }

        private String defined(String field) {
            return String.valueOf(definition.getOrDefault(field, ""));
        }

        private List<String> texts(String field) {
            return value.get(field) instanceof List<?> items
                    ? items.stream().map(String::valueOf).toList()
                    : List.of();
        }
    }

    /** Reads the response to {@code PUT /connector-plugins/CLASS/config/validate}. */
    public static ConnectorValidation parse(String json) {
        return new ConnectorValidation(RecordJson.read(Response.class, json).configs().stream()
                .map(Entry::toSetting)
                .toList());
    }
}
