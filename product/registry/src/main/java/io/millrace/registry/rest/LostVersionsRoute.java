package io.millrace.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.ImportedVersion;
import io.millrace.registry.state.LostVersion;
import io.millrace.registry.state.Mirroring;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaContent;
import io.millrace.registry.state.Settings;
import io.millrace.registry.state.SubjectVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Takes the versions of a standby whose ids its primary does not know. The body is a page of an export, in which each reference also has the
 * id of its schema. See {@link LostVersion}.
 */
record LostVersionsRoute(Parsers parsers) {
    RegistryResponse putAside(Call call) {
        List<String> warnings = new ArrayList<>();
        List<Integer> refusedIds = new ArrayList<>();
        List<LostVersion> versions = new ArrayList<>();
        Changes trial = new Changes(call.state(), 0);
        for (JsonFields fields : ImportRoute.entries(call.body(ErrorCode.INVALID_SCHEMA), "versions")) {
            read(call, trial, fields, warnings, refusedIds)
                    .filter(lost -> lost.apply(trial))
                    .ifPresent(versions::add);
        }
        long added = call.write(
                "ImportSchemas",
                Settings.GLOBAL,
                changes -> versions.stream().filter(lost -> lost.apply(changes)).count(),
                count -> count + " versions of the standby");
        ObjectNode body = Responses.object().put("imported", added);
        warnings.forEach(body.putArray("warnings")::add);
        refusedIds.forEach(id -> body.withArrayProperty("warnings")
                .add("Only the standby has the schema with the id " + id
                        + ". It refers to a schema that the primary has deleted permanently."));
        refusedIds.forEach(body.putArray(RegistryRequest.REFUSED_IDS)::add);
        return Responses.json(body);
    }

    /** Returns empty for a version that the registry cannot take, because it has deleted its schema or one that it needs. */
    private Optional<LostVersion> read(
            Call call, Changes trial, JsonFields fields, List<String> warnings, List<Integer> refusedIds) {
        RegistryState state = trial.state();
        SubjectVersion aside = Mirroring.aside(version(fields));
        if (LostVersion.isRetired(state, aside.id())) {
            return Optional.empty();
        }
        if (fields.text("schema") == null) {
            return state.schema(aside.id())
                    .map(_ -> new LostVersion(new ImportedVersion(aside, ImportRoute.guid(fields), null), List.of()));
        }
        SubmittedSchema submitted = SubmittedSchema.read(fields, state);
        List<SubjectVersion> referenced = fields.objects("references").stream()
                .map(reference -> LostVersion.locate(state, version(reference)))
                .toList();
        if (referenced.stream().anyMatch(version -> state.schema(version.id()).isEmpty())) {
            refusedIds.add(aside.id());
            return Optional.empty();
        }
        LostVersion.provide(trial, referenced);
        SchemaContent content = parsers.limited(
                call,
                () -> ImportRoute.content(call, trial.state(), referringTo(submitted, referenced), aside, warnings));
        return Optional.of(new LostVersion(new ImportedVersion(aside, ImportRoute.guid(fields), content), referenced));
    }

    /** @param fields of a version or a reference */
    private static SubjectVersion version(JsonFields fields) {
        return new SubjectVersion(
                SubjectNames.subject(fields.requiredText("subject")),
                fields.positive("version"),
                fields.positive("id"),
                true,
                fields.timestamp("ts"));
    }

    private static SubmittedSchema referringTo(SubmittedSchema schema, List<SubjectVersion> versions) {
        List<SchemaReference> references = IntStream.range(0, versions.size())
                .mapToObj(index -> new SchemaReference(
                        schema.references().get(index).name(),
                        versions.get(index).subject(),
                        versions.get(index).version()))
                .toList();
        return new SubmittedSchema(schema.type(), schema.text(), references, schema.metadata(), schema.ruleSet());
    }
}
