package io.millrace.migration.schemas;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.RequestRetries;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.migration.MigrationException;
import io.millrace.system.IoSupplier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a registry with Confluent's REST API. Repeats requests while it is unavailable or limits their rate. Safe for any thread. */
final class ExternalRegistry {
    private static final String ADVICE = "Check --from-registry, and its login in the file of --from-config.";

    private final RegistryClient client;
    private final String url;

    /** @param url without a login */
    ExternalRegistry(RegistryTransport transport, String url) {
        this.client = new RegistryClient(transport);
        this.url = url;
    }

    /** Fails at once, so that a wrong URL is not taken for an outage. */
    void requireReachable() {
        try {
            client.send(RegistryRequest.get("/subjects?limit=1"));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Includes the deleted ones. */
    List<String> subjects() {
        return call(() -> client.subjects("", true));
    }

    /** Returns for each version of a subject whether it is deleted. */
    SortedMap<Integer, Boolean> versions(String subject) {
        SortedMap<Integer, Boolean> deleted = new TreeMap<>();
        find(() -> client.versions(subject, true)).orElse(List.of()).forEach(number -> deleted.put(number, true));
        find(() -> client.versions(subject, false)).orElse(List.of()).forEach(number -> deleted.put(number, false));
        return deleted;
    }

    /** Returns empty if the version has been deleted permanently. */
    Optional<ObjectNode> version(String subject, int number) {
        return object("/subjects/" + RegistryClient.escape(subject) + "/versions/" + number + "?deleted=true");
    }

    /** Returns empty if the subject has no configuration of its own. */
    Optional<ObjectNode> config(String subject) {
        return object("/config/" + RegistryClient.escape(subject)).map(config -> config.put("subject", subject));
    }

    Optional<ObjectNode> defaultConfig() {
        return object("/config");
    }

    /** Returns the highest id that the registry has assigned, if it tells that. It may be that of a permanently deleted schema. */
    int highestId(int existingId) {
        return object("/schemas/ids/" + existingId + "?fetchMaxId=true")
                .map(schema -> Math.max(existingId, schema.path("maxId").asInt()))
                .orElse(existingId);
    }

    private Optional<ObjectNode> object(String target) {
        return find(() -> client.send(RegistryRequest.get(target))).map(response -> {
            if (response instanceof ObjectNode object) {
                return object;
            }
            throw new MigrationException("The response of " + url + target + " is no JSON object. " + ADVICE);
        });
    }

    private <T> Optional<T> find(IoSupplier<T> request) {
        return call(() -> {
            try {
                return Optional.of(request.get());
            } catch (RegistryErrorException e) {
                if (e.status() != 404 || e.errorCode() == e.status()) { // a plain 404 comes from a proxy
                    throw e;
                }
                return Optional.empty();
            }
        });
    }

    private <T> T call(IoSupplier<T> request) {
        return RequestRetries.call(() -> {
            try {
                return request.get();
            } catch (IOException e) {
                throw failure(e);
            }
        });
    }

    private RuntimeException failure(IOException cause) {
        return RegistryUnavailableException.orRefusal("read the schemas of " + url, cause, ADVICE);
    }
}
