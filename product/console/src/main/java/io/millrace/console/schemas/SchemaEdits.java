package io.millrace.console.schemas;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.insight.change.NewNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks and registers schemas. The registry applies the user's ACLs. */
public record SchemaEdits(ConsoleView view) {
    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+):([1-9]\\d{0,8})");

    /** Answers with the version that has this schema already, or else with the reasons why the subject would refuse it. */
    public JsonObject check(ConsoleRequest request) throws ConsoleException, IOException {
        RegistryClient registry = registry();
        String subject = request.text("subject");
        requireAsMeant(request, registry);
        SchemaSource source = source(request);
        Optional<Integer> same = registry.lookUp(subject, source, false).map(VersionedSchema::version);
        List<String> problems = new ArrayList<>();
        if (same.isEmpty()) {
            problems.addAll(registry.incompatibilities(subject, null, source, false));
            registry.ambiguity(source).ifPresent(problems::add);
        }
        return new JsonObject().put("version", same.orElse(null)).put("problems", problems);
    }

    public JsonObject register(ConsoleRequest request) throws ConsoleException, IOException {
        RegistryClient registry = registry();
        SchemaSource source = source(request);
        String subject = request.text("subject");
        ConsoleException.requireNone(registry.ambiguity(source));
        requireAsMeant(request, registry);
        return new JsonObject().put("id", registry.register(subject, source, false));
    }

    static Basis basis(String subject, List<Integer> versions) {
        return Basis.of("Subject " + subject, versions);
    }

    /** Refuses a misleading new name, and a new version that would drop what a colleague has registered meanwhile. */
    private static void requireAsMeant(ConsoleRequest request, RegistryClient registry)
            throws ConsoleException, IOException {
        String subject = request.text("subject");
        Optional<String> badName = NewNames.plainRefusal(subject);
        if (badName.isEmpty() && request.find(Basis.FIELD).isEmpty()) {
            return;
        }
        boolean exists = registry.subjects(subject, false).contains(subject);
        (exists ? basis(subject, registry.versions(subject, false)) : Basis.absent("Subject " + subject))
                .requireUnchanged(request);
        ConsoleException.requireNone(badName.filter(_ -> !exists));
    }

    private RegistryClient registry() throws ConsoleException {
        if (view.hasExternalRegistry()) {
            throw new ConsoleException("The console only reads the external registry of console.schema.registry.url."
                    + " Send the schema to that registry, for example with 'millrace schema register SUBJECT FILE'");
        }
        return view.registry();
    }

    private static SchemaSource source(ConsoleRequest request) throws ConsoleException {
        String name = request.text("type");
        SchemaType type = Stream.of(SchemaType.values())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("The type of a schema is AVRO, PROTOBUF or JSON, not " + name));
        List<SchemaReference> references = new ArrayList<>();
        for (String line : request.lines("references")) {
            Matcher parts = REFERENCE.matcher(line);
            if (!parts.matches()) {
                throw new ConsoleException(
                        "Write a reference as NAME=SUBJECT:VERSION, such as shop.Money=money:1, not as " + line);
            }
            references.add(new SchemaReference(parts.group(1), parts.group(2), Integer.parseInt(parts.group(3))));
        }
        return new SchemaSource(type, request.text("schema"), references);
    }
}
