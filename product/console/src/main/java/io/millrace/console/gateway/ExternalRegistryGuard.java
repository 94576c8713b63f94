package io.millrace.console.gateway;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Applies a user's ACLs to the requests for an external registry, which sees only the console's login. It passes on only the reads that
 * the pages need.
 */
public record ExternalRegistryGuard(RegistryTransport registry, ClientAccess access) implements RegistryTransport {
    private static final Pattern OF_SUBJECT = Pattern.compile("/(?:subjects|config)/([^/?]+)(?:[/?].*)?");
    private static final Pattern OF_SCHEMA =
            Pattern.compile("/schemas/(ids|guids)/([\\w-]+)(/versions|/ids)?(?:\\?.*)?");
    /** Confluent's registry also knows each subject under the name of its default context. */
    private static final Pattern DEFAULT_CONTEXT = Pattern.compile("^(?::\\.?:)++");

    @Override
    public RegistryResponse send(RegistryRequest request) throws IOException {
        if (access.isBroker() && request.method().equals("GET")) {
            return exchange(request); // a search asks for the highest id
        }
        Matcher subject = OF_SUBJECT.matcher(request.target());
        Matcher schema = OF_SCHEMA.matcher(request.target());
        if (!request.method().equals("GET") || !(subject.matches() || schema.matches())) {
            throw new IOException("The console does not send " + request.method() + ' ' + request.target()
                    + " to an external schema registry");
        }
        if (access.isUnrestricted()) {
            return exchange(request);
        }
        if (subject.matches()) {
            String name = URLDecoder.decode(subject.group(1), StandardCharsets.UTF_8);
            requireOneOf(List.of(name), "subject " + name);
            return exchange(request);
        }
        requireOneOf(subjectsOf(schema.group(1), schema.group(2)), "a subject of schema " + schema.group(2));
        return "/versions".equals(schema.group(3)) ? readableVersions(request) : exchange(request);
    }

    /** All subjects that the user may read, ordered by name. */
    List<String> subjects(String prefix) throws IOException {
        return unchecked().subjects(prefix, false).stream()
                .filter(this::mayRead)
                .toList();
    }

    private RegistryResponse readableVersions(RegistryRequest request) throws IOException {
        ArrayNode readable = JsonNodeFactory.instance.arrayNode();
        unchecked()
                .send(request)
                .valueStream()
                .filter(version -> mayRead(version.path("subject").asText()))
                .forEach(readable::add);
        return new RegistryResponse(200, readable.toString());
    }

    private List<String> subjectsOf(String kind, String id) throws IOException {
        List<String> ids = kind.equals("ids")
                ? List.of(id)
                : unchecked()
                        .send(RegistryRequest.get("/schemas/guids/" + id + "/ids"))
                        .valueStream()
                        .filter(each -> each.path("context").asText(".").equals("."))
                        .map(each -> Integer.toString(each.path("id").asInt()))
                        .toList();
        List<String> subjects = new ArrayList<>();
        for (String each : ids) {
            unchecked()
                    .send(RegistryRequest.get("/schemas/ids/" + each + "/subjects?deleted=true"))
                    .forEach(subject -> subjects.add(subject.asText()));
        }
        return subjects;
    }

    private void requireOneOf(List<String> subjects, String what) throws RegistryErrorException {
        if (subjects.stream().noneMatch(this::mayRead)) {
            subjects.stream().limit(1).forEach(subject -> access.deniedOnSubject(AclOperation.READ, plain(subject)));
            throw new RegistryErrorException(
                    403, 403, access.principal() + " needs the operation READ on " + what + '.');
        }
    }

    private boolean mayRead(String subject) {
        return access.allowsOnSubject(AclOperation.READ, plain(subject));
    }

    private static String plain(String subject) {
        return DEFAULT_CONTEXT.matcher(subject).replaceFirst("");
    }

    private RegistryClient unchecked() {
        return new RegistryClient(this::exchange);
    }

    /** A refusal concerns the console's login, and must not look like one of the user's. */
    private RegistryResponse exchange(RegistryRequest request) throws IOException {
        RegistryResponse response = registry.send(request);
        if (response.status() == 401 || response.status() == 403) {
            throw new IOException("The external schema registry refuses the console's login (HTTP " + response.status()
                    + "). Check the keys console.schema.registry.* of the broker");
        }
        return response;
    }
}
