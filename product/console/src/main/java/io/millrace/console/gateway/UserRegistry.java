package io.millrace.console.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.SubjectPage;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.network.user.ThrottledException;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.admission.Charge;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.errors.AuthorizationException;

/** Reads the registry that the console uses, the cluster's or an external one, for one user. */
record UserRegistry(ConsoleSources sources, ClientAccess access, Charge memory) {
    private static final int THROTTLED = 429;

    private Optional<ExternalRegistryGuard> external() {
        return sources.externalRegistry().map(transport -> new ExternalRegistryGuard(transport, access));
    }

    /** Charges the request for parsing what it fetches. */
    RegistryClient client() {
        Optional<ExternalRegistryGuard> external = external();
        return new RegistryClient(external.isPresent() ? external.get() : this::sendToCluster, memory::useForSchema);
    }

    private RegistryResponse sendToCluster(RegistryRequest request) throws IOException {
        RegistryResponse response = sources.registry().apply(access).send(request);
        if (response.status() == THROTTLED) {
            throw new ThrottledException("request_percentage", 1);
        }
        return response;
    }

    List<String> withPrefix(String prefix) throws IOException {
        Optional<ExternalRegistryGuard> external = external();
        return external.isPresent() ? external.get().subjects(prefix) : client().subjects(prefix, false);
    }

    SubjectPage page(String search, int from, int limit) throws IOException {
        if (sources.externalRegistry().isPresent()) {
            String wanted = search.toLowerCase(Locale.ROOT);
            List<String> names = withPrefix("").stream()
                    .filter(name -> name.toLowerCase(Locale.ROOT).contains(wanted))
                    .toList();
            return new SubjectPage(
                    names.size(),
                    names.stream()
                            .skip(from)
                            .limit(limit)
                            .map(name -> new SubjectPage.Entry(name, null))
                            .toList());
        }
        JsonNode page = client().send(RegistryRequest.get(
                "/millrace/subjects?search=" + RegistryClient.escape(search) + "&offset=" + from + "&limit=" + limit));
        return new SubjectPage(
                page.path("total").asInt(),
                page.path("subjects").valueStream().map(UserRegistry::entry).toList());
    }

    private static SubjectPage.Entry entry(JsonNode json) {
        return new SubjectPage.Entry(
                json.path("subject").asText(),
                new SubjectPage.Summary(
                        json.path("version").asInt(),
                        json.path("id").asInt(),
                        json.path("schemaType").asText(),
                        json.path("compatibilityLevel").asText()));
    }

    /** Throws the exception with the right HTTP status if the failure of a page comes from a registry's answer. */
    static void throwRefusal(IOException failure) throws ConsoleException, ThrottledException {
        IOException answer = failure.getCause() instanceof IOException cause ? cause : failure;
        if (answer instanceof ThrottledException throttled) {
            throw throttled;
        }
        if (answer instanceof RegistryErrorException error && error.status() / 100 == 4) {
            String message = String.valueOf(failure.getMessage());
            if (error.status() == 403) {
                throw new AuthorizationException(message);
            }
            throw new ConsoleException(message);
        }
    }
}
