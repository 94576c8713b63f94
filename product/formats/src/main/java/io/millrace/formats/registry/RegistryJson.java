package io.millrace.formats.registry;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.VersionedSchema.Attachment;
import io.millrace.formats.schema.BoundedJsonFactory;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes the bodies of a client's requests and reads those of the responses. */
final class RegistryJson {
    private static final JsonMapper MAPPER = new JsonMapper(new BoundedJsonFactory());
    private static final int MESSAGE_LENGTH_MAX = 10_000;
    private static final String CHECK_URL = "Check that the URL is that of a schema registry";

    private RegistryJson() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static ObjectNode of(SchemaSource source) {
        ObjectNode json = object().put("schema", source.text());
        if (source.type() != SchemaType.AVRO) {
            json.put("schemaType", source.type().name());
        }
        ArrayNode references = json.putArray("references");
        for (SchemaReference reference : source.references()) {
            references
                    .addObject()
                    .put("name", reference.name())
                    .put("subject", reference.subject())
                    .put("version", reference.version());
        }
        return json;
    }

    /** @throws RegistryErrorException if the response is an error */
    static JsonNode body(RegistryResponse response) throws IOException {
        int status = response.status();
        JsonNode json = parse(response.body());
        if (status / 100 != 2) {
            String message = json.path("message").asText("");
            throw new RegistryErrorException(
                    status,
                    json.path("error_code").asInt(status),
                    message.isBlank()
                            ? "The schema registry responded with HTTP status " + status + ". " + advice(status)
                            : message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)));
        }
        if (json.isMissingNode() && !response.body().isBlank()) {
            throw new IOException("The response of the schema registry is not JSON. " + CHECK_URL);
        }
        return json;
    }

    private static String advice(int status) {
        return switch (status) {
            case 401, 403 -> "Check the login";
            case 429, 500, 502, 503, 504 -> "Try again later";
            default -> CHECK_URL;
        };
    }

    private static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException notJson) {
            return MissingNode.getInstance();
        }
    }

    static SchemaSource source(JsonNode json) throws IOException {
        List<SchemaReference> references = new ArrayList<>();
        for (JsonNode reference : json.path("references")) {
            references.add(new SchemaReference(
                    text(reference, "name"), text(reference, "subject"), number(reference, "version")));
        }
        String type = json.path("schemaType").asText(SchemaType.AVRO.name());
        try {
            return new SchemaSource(SchemaType.valueOf(type), text(json, "schema"), references, writeRules(json));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "The schema has the type " + type + ", but only AVRO, PROTOBUF and JSON are supported", e);
        }
    }

    /** Rules for migrations, and those with the mode READ, concern only consumers. */
    private static List<String> writeRules(JsonNode json) {
        return Stream.of("domainRules", "encodingRules")
                .flatMap(kind -> json.path("ruleSet").path(kind).valueStream())
                .filter(rule -> !rule.path("disabled").asBoolean()
                        && !rule.path("mode").asText().equals("READ"))
                .map(rule -> rule.path("name").asText())
                .toList();
    }

    static VersionedSchema version(JsonNode json) throws IOException {
        return new VersionedSchema(
                text(json, "subject"),
                number(json, "version"),
                number(json, "id"),
                json.path("guid").textValue(),
                source(json),
                attachments(json));
    }

    private static Set<Attachment> attachments(JsonNode json) {
        Set<Attachment> found = EnumSet.noneOf(Attachment.class);
        if (hasContent(json.path("metadata"))) {
            found.add(Attachment.METADATA);
        }
        if (hasContent(json.path("ruleSet"))) {
            found.add(Attachment.RULES);
        }
        return found;
    }

    /** Confluent's tools only note the number of a version in {@code confluent:version}. */
    private static boolean hasContent(JsonNode json) {
        return json.isObject()
                ? json.propertyStream()
                        .anyMatch(field -> !field.getKey().equals("confluent:version") && hasContent(field.getValue()))
                : !json.isEmpty() || (json.isValueNode() && !json.isNull());
    }

    static String text(JsonNode json, String name) throws IOException {
        return field(json, name, JsonNode::isTextual).textValue();
    }

    static int number(JsonNode json, String name) throws IOException {
        return field(json, name, JsonNode::isInt).intValue();
    }

    static JsonNode field(JsonNode json, String name, Predicate<JsonNode> hasType) throws IOException {
        if (!hasType.test(json.path(name))) {
            throw new IOException("The response of the schema registry lacks the field '" + name + "'. " + CHECK_URL);
        }
        return json.path(name);
    }

    static List<JsonNode> elements(JsonNode json) throws IOException {
        if (!json.isArray()) {
            throw new IOException("The response of the schema registry is not a list. " + CHECK_URL);
        }
        return json.valueStream().toList();
    }
}
