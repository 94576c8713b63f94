package io.millrace.migration.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.migration.MigrationException;
import io.millrace.migration.schemas.SchemaImport.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Offers a primary the schemas that only its standby has, during one export of the standby. A failover loses the latest schemas of the former
 * primary, but producers go on writing their ids. Used by one thread.
 */
final class LostVersions {
    private final RegistryClient primary;
    private final Set<Integer> knownIds;
    private final Consumer<String> warnings;

    /** An export has each version before those that refer to it. */
    private final Map<Version, Integer> ids = new HashMap<>();

    private final Set<Integer> offeredIds = new HashSet<>();
    private final Set<Integer> refusedIds = new HashSet<>();

    /** @param knownIds those that the primary has or has had */
    LostVersions(RegistryClient primary, Set<Integer> knownIds, Consumer<String> warnings) {
        this.primary = primary;
        this.knownIds = knownIds;
        this.warnings = warnings;
    }

    void offer(ObjectNode exported) {
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        for (JsonNode version : exported.path("versions")) {
            int id = version.path("id").asInt();
            ids.put(Version.of(version), id);
            if (!knownIds.contains(id)) {
                for (JsonNode reference : version.path("references")) {
                    ((ObjectNode) reference).put("id", ids.getOrDefault(Version.of(reference), 0));
                }
                page.withArrayProperty("versions").add(version);
            }
        }
        if (!page.isEmpty()) {
            send(page);
        }
    }

    /** A refusal does not stop the link, because the standby needs nothing from this request. */
    private void send(ObjectNode page) {
        List<Integer> sentIds = page.path("versions")
                .valueStream()
                .map(version -> version.path("id").asInt())
                .toList();
        offeredIds.addAll(sentIds);
        try {
            JsonNode response =
                    primary.send(new RegistryRequest("POST", RegistryRequest.LOST_VERSIONS, page.toString()));
            response.path("warnings").forEach(warning -> warnings.accept(warning.asText()));
            response.path(RegistryRequest.REFUSED_IDS).forEach(id -> refusedIds.add(id.asInt()));
        } catch (IOException e) {
            RuntimeException failure = RegistryUnavailableException.orRefusal(
                    "give the primary the schemas that only the standby has",
                    e,
                    "Records with their ids cannot be decoded there. The standby tries again after the next change of the primary's schemas.");
            if (!(failure instanceof MigrationException)) {
                throw failure;
            }
            warnings.accept(String.valueOf(failure.getMessage()));
            refusedIds.addAll(sentIds);
        }
    }

    /** Returns the ids that the primary has taken, or has deleted on purpose. */
    Set<Integer> settledIds() {
        return Sets.difference(offeredIds, refusedIds).immutableCopy();
    }

    /** Returns a label for each version with a schema that the primary has not taken. */
    List<String> refusedVersions() {
        return ids.entrySet().stream()
                .filter(each -> refusedIds.contains(each.getValue()))
                .map(each -> "version " + each.getKey().number() + " of subject '"
                        + each.getKey().subject() + "' with the id " + each.getValue())
                .sorted()
                .toList();
    }
}
