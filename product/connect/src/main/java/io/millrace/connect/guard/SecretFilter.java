package io.millrace.connect.guard;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.api.connector.ConnectorVerdict;
import io.millrace.system.Amounts;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;

/** Hides secrets in responses, and puts them back into a configuration that a tool has read and writes again. */
public final class SecretFilter implements ContainerRequestFilter, ContainerResponseFilter {
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final String SUBMITTED = "millrace.config";
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build());

    /** With providers of its own, a connector could read any file of the worker. */
    private static final Pattern PROVIDER_KEY = Pattern.compile("(.*\\.)?config\\.providers(\\..*)?");

    private final Herder herder;
    private final ConnectorSecrets secrets;

    private record Submitted(Map<String, String> config) {}

    public SecretFilter(Herder herder, ConnectorSecrets secrets) {
        this.herder = herder;
        this.secrets = secrets;
    }

    @Override
    public void filter(ContainerRequestContext request) throws IOException {
        ApiRoute route = ApiRoute.of(request);
        if (!route.takesConfig()) {
            return;
        }
        ObjectNode body = read(request.getEntityStream());
        ObjectNode config = body.get("config") instanceof ObjectNode nested ? nested : body;
        String name = route.connector().orElse(body.path("name").asText("").trim());
        request.setProperty(AccessFilter.CONNECTOR, name);

        Map<String, String> stored = ConnectorSecrets.configOf(herder.connectorInfo(name));
        SecretMask mask = secrets.mask(stored);
        Map<String, String> submitted = new HashMap<>();
        for (var field : config.properties()) {
            if (field.getValue().isValueNode() && !field.getValue().isNull()) {
                String value = restore(field.getKey(), field.getValue().asText(), stored, mask);
                field.setValue(TextNode.valueOf(value));
                submitted.put(field.getKey(), value);
            }
        }
        check(submitted);
        secrets.remember(secrets.mask(submitted).values().get()); // the plug-in validates them next
        request.setProperty(SUBMITTED, new Submitted(submitted));
        request.setEntityStream(new ByteArrayInputStream(JSON.writeValueAsBytes(body)));
    }

    /** Jackson's message could quote a password. */
    private static ObjectNode read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BODY_BYTES_MAX + 1);
        if (bytes.length > BODY_BYTES_MAX) {
            throw new ConnectRestException(413, "A configuration can have at most " + Amounts.bytes(BODY_BYTES_MAX));
        }
        String problem = "The body must be one JSON object";
        try {
            if (JSON.readTree(bytes) instanceof ObjectNode object) {
                return object;
            }
            throw new ConnectRestException(400, problem);
        } catch (JsonProcessingException e) {
            throw new ConnectRestException(400, problem, e);
        }
    }

    private static String restore(String key, String value, Map<String, String> stored, SecretMask mask) {
        if (!value.contains(SecretMask.HIDDEN)) {
            return value;
        }
        String before = stored.get(key);
        if (before == null || !mask.standsFor(key, value, before)) {
            throw new ConnectRestException(
                    400,
                    key + " contains " + SecretMask.HIDDEN
                            + ", which stands for a secret only in an unchanged value of an existing connector. Write the secret instead");
        }
        return before;
    }

    private void check(Map<String, String> config) {
        config.keySet().stream()
                .filter(PROVIDER_KEY.asMatchPredicate())
                .findFirst()
                .ifPresent(key -> {
                    throw new ConnectRestException(
                            400,
                            "A connector cannot set " + key + ". Set providers in the configuration of the workers");
                });
        secrets.firstUnresolved(config).ifPresent(reference -> {
            throw new ConnectRestException(
                    400,
                    "The worker has no secret " + reference + ", or may not use it. By default it reads"
                            + " the variables CONNECT_SECRET_*, and the files in the directory of --secrets");
        });
        String stallTime = config.get(ConnectorVerdict.STALL_KEY);
        if (stallTime != null && !ConnectorVerdict.isStallTime(stallTime)) {
            throw new ConnectRestException(
                    400,
                    ConnectorVerdict.STALL_KEY + " must be a number of milliseconds, but it is '" + stallTime + "'");
        }
        String restart = config.get(ConnectorVerdict.RESTART_KEY);
        if (restart != null && !restart.strip().matches("(?i)true|false")) {
            throw new ConnectRestException(
                    400, ConnectorVerdict.RESTART_KEY + " must be true or false, but it is '" + restart + "'");
        }
    }

    @Override
    public void filter(ContainerRequestContext request, ContainerResponseContext response) {
        ApiRoute route = ApiRoute.of(request);
        if (!route.concernsConnectors() || !response.hasEntity()) {
            return;
        }
        JsonNode tree = JSON.valueToTree(response.getEntity());
        if (route.isList() && response.getStatus() < 400) {
            tree.properties().forEach(each -> hide(each.getValue(), false, mask(each.getKey(), Map.of())));
        } else {
            Map<String, String> submitted =
                    request.getProperty(SUBMITTED) instanceof Submitted(var config) ? config : Map.of();
            SecretMask mask = mask(route.connector().orElse(""), submitted);
            if (route.isValidation()) {
                tree.path("configs").forEach(entry -> hideValidated(entry.path("value"), submitted, mask));
            }
            hide(tree, route.method().equals("getConnectorConfig") && response.getStatus() < 400, mask);
        }
        response.setEntity(tree);
    }

    private SecretMask mask(String connector, Map<String, String> submitted) {
        Map<String, String> config = new HashMap<>(ConnectorSecrets.configOf(herder.connectorInfo(connector)));
        config.putAll(submitted);
        return secrets.mask(config);
    }

    /** A validation repeats each value, with its references resolved. */
    private static void hideValidated(JsonNode entry, Map<String, String> submitted, SecretMask mask) {
        if (entry instanceof ObjectNode result) {
            String key = result.path("name").asText();
            if (result.path("value").isTextual()) {
                String given = submitted.getOrDefault(key, "");
                result.put(
                        "value",
                        mask.hide(
                                key,
                                given.contains("${")
                                        ? given
                                        : result.path("value").asText()));
            }
            var errors = result.path("errors")
                    .valueStream()
                    .map(error -> TextNode.valueOf(mask.scrub(error.asText())))
                    .toList();
            result.putArray("errors").addAll(errors);
        }
    }

    private static void hide(JsonNode node, boolean isConfig, SecretMask mask) {
        if (node.isArray()) {
            node.forEach(item -> hide(item, false, mask));
        }
        boolean isOfTask = isConfig && node.has("task.class");
        for (var field : node.properties()) {
            String key = field.getKey();
            if (!field.getValue().isTextual()) {
                hide(field.getValue(), key.equals("config"), mask);
            } else if (isConfig) {
                String value = field.getValue().asText();
                field.setValue(TextNode.valueOf(isOfTask ? mask.hideInTask(key, value) : mask.hide(key, value)));
            } else if (key.equals("trace") || key.equals("message")) {
                field.setValue(TextNode.valueOf(mask.scrub(field.getValue().asText())));
            }
        }
    }
}
