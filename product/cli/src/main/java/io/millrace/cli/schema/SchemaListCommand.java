package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.output.Table;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.VersionedSchema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace schema list}. */
@Command(name = "list", header = "List the subjects, or the versions of one.", footer = """
            Examples:
              millrace schema list
              millrace schema list --prefix orders
              millrace schema list orders-value --deleted\
            """)
final class SchemaListCommand extends RegistryCommand {
    private static final int PAGE_SIZE = 1_000;

    @Parameters(arity = "0..1", paramLabel = "[SUBJECT]", description = "List the versions of this subject.")
    @Nullable
    String subject;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only subjects that begin with this text.")
    String prefix = "";

    @Option(names = "--deleted", description = "Include what is deleted, but not permanently.")
    boolean includeDeleted;

    @Override
    @Nullable
    String subject() {
        return subject;
    }

    @Override
    int run(RegistryClient registry) throws IOException {
        if (subject == null) {
            listSubjects(registry);
        } else if (prefix.isEmpty()) {
            listVersions(registry, subject);
        } else {
            throw CliException.usage("Use either a subject or --prefix.");
        }
        return ExitCode.DONE;
    }

    private void listSubjects(RegistryClient registry) throws IOException {
        List<JsonNode> summaries;
        try {
            summaries = summaries(registry);
        } catch (RegistryErrorException e) {
            if (e.status() / 100 != 4) {
                throw e;
            }
            listNames(registry.subjects(prefix, includeDeleted)); // only Millrace has summaries
            return;
        }
        var table = new Table("SUBJECT", "TYPE", "LATEST", "ID", "VERSIONS", "COMPATIBILITY");
        for (JsonNode each : summaries) {
            String name = each.path("subject").asText();
            String type = each.path("schemaType").asText();
            int version = each.path("version").asInt();
            int id = each.path("id").asInt();
            int versions = each.path("versions").asInt();
            String level = each.path("compatibilityLevel").textValue();
            boolean deleted = each.path("deleted").asBoolean();
            table.row(deleted ? name + " (deleted)" : name, type, version, id, versions, level);
            if (json) {
                printJson(JsonText.object(
                        "subject",
                        name,
                        "type",
                        type,
                        "version",
                        version,
                        "id",
                        id,
                        "versions",
                        versions,
                        "compatibility",
                        level,
                        "deleted",
                        deleted));
            }
        }
        printUnlessJson(summaries.isEmpty() ? noSubjects() : table.text());
    }

    private List<JsonNode> summaries(RegistryClient registry) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        while (true) {
            JsonNode page = registry.send(RegistryRequest.get("/millrace/subjects?deleted=" + includeDeleted
                    + "&subjectPrefix=" + RegistryClient.escape(prefix) + "&offset=" + all.size() + "&limit="
                    + PAGE_SIZE));
            if (!page.path("subjects").isArray()) {
                throw new IOException("The response has no subjects. Check that the URL is that of a schema registry");
            }
            page.path("subjects").forEach(all::add);
            if (page.path("subjects").isEmpty()
                    || all.size() >= page.path("total").asInt()) {
                return all;
            }
        }
    }

    private void listNames(List<String> subjects) {
        var table = new Table("SUBJECT");
        for (String name : subjects) {
            table.row(name);
            if (json) {
                printJson(JsonText.object("subject", name));
            }
        }
        printUnlessJson(subjects.isEmpty() ? noSubjects() : table.text());
    }

    private String noSubjects() {
        return prefix.isEmpty()
                ? "There are no subjects. Add one with 'millrace schema register SUBJECT FILE'.\n"
                : "No subject begins with '" + prefix + "'.\n";
    }

    private void listVersions(RegistryClient registry, String name) throws IOException {
        List<Integer> numbers = registry.versions(name, includeDeleted);
        Set<Integer> live = Set.copyOf(includeDeleted ? StoredSchemas.liveVersions(registry, name) : numbers);
        var table = new Table("VERSION", "ID", "TYPE", "STATE", "GUID");
        for (int number : numbers) {
            VersionedSchema version = registry.version(name, number, includeDeleted);
            boolean deleted = !live.contains(number);
            table.row(number, version.id(), version.source().type(), deleted ? "deleted" : "active", version.guid());
            if (json) {
                Map<String, @Nullable Object> fields = StoredSchemas.json(version);
                fields.put("deleted", deleted);
                printJson(fields);
            }
        }
        printUnlessJson(table.text());
    }

    private void printUnlessJson(String text) {
        if (!json) {
            print(text);
        }
    }
}
