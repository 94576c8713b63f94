package io.millrace.console.view;

import io.millrace.insight.change.SettingChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Serves the form that sets one key of a topic, a group or brokers. Without a value, the key returns to its default.
 *
 * @param broker receives the requests
 * @param owner the basis of the resource
 */
public record SettingForm(ConsoleView view, int broker, ConfigResource resource, Basis owner) {
    public JsonObject submit(ConsoleRequest request) throws ConsoleException, IOException {
        String key = request.text("key").strip();
        if (request.find(Basis.FIELD).isPresent()) {
            basis(key).requireUnchanged(request);
        }
        Optional<String> entered = request.find("value").filter(value -> !value.isBlank());
        SettingChange change = SettingChange.parse(
                resource,
                entered.map(value -> Map.of(key, value)).orElse(Map.of()),
                entered.isEmpty() ? List.of(key) : List.of());
        var facts = new ViewChangeFacts(view, broker);
        change.requireOwnAccess(facts);
        new ConfigEdit(resource, key, Optional.ofNullable(change.set().get(key)))
                .send(view, broker, request.isPreview());
        return request.isPreview()
                ? JsonObject.question(change.needsQuestion() ? change.describe(facts) : null)
                : new JsonObject().put("warnings", change.warnings(facts));
    }

    private Basis basis(String key) throws ConsoleException, IOException {
        return owner.isAbsent()
                ? owner
                : new ConfigListing(view, broker)
                        .entries(resource).stream()
                                .filter(entry -> entry.name().equals(key))
                                .map(entry -> ConfigListing.basis(owner, entry))
                                .findFirst()
                                .orElse(Basis.absent("The setting " + key));
    }
}
