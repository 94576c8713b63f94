package io.millrace.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.protocol.state.HeapSizes;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.ImportedVersion;
import io.millrace.registry.state.Mirroring;
import io.millrace.registry.state.Mode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RetiredId;
import io.millrace.registry.state.SchemaContent;
import io.millrace.registry.state.SettingChanges;
import io.millrace.registry.state.Settings;
import io.millrace.registry.state.StoredSchema;
import io.millrace.registry.state.SubjectConfig;
import io.millrace.registry.state.SubjectVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imports a page of an export, in any mode and without checks of compatibility. The page is parsed and tried on the request's snapshot, and
 * then applied to the current state.
 */
record ImportRoute(Parsers parsers) {
    private static final int ENTRIES_MAX = 10_000;

    private record Page(
            int highestId,
            List<ImportedVersion> versions,
            Map<String, SubjectConfig> configs,
            Map<String, Mode> modes,
            boolean force,
            Optional<Mirror> mirror) {}

    /** The page of a standby's primary replaces what differs here, and with {@code force} also the schemas of ids. Two lists have the subjects whose settings the primary lacks. */
    private record Mirror(List<String> removedConfigs, List<String> removedModes, List<RetiredId> retired) {}

    private record Outcome(int imported, int existing, List<String> warnings) {}

    RegistryResponse importPage(Call call) {
        List<String> warnings = new ArrayList<>();
        Page page = read(call, warnings);
        Outcome outcome = call.target().flag("dryRun")
                ? apply(new Changes(call.state(), 0), page)
                : call.write(
                        "ImportSchemas",
                        Settings.GLOBAL,
                        changes -> apply(changes, page),
                        done -> done.imported() + " versions");
        ObjectNode body = Responses.object().put("imported", outcome.imported()).put("existing", outcome.existing());
        page.mirror()
                .ifPresent(_ ->
                        body.put(RegistryRequest.HIGHEST_USED_ID, call.state().highestUsedId()));
        Stream.concat(warnings.stream(), outcome.warnings().stream()).forEach(body.putArray("warnings")::add);
        return Responses.json(body);
    }

    private Page read(Call call, List<String> warnings) {
        JsonFields body = call.body(ErrorCode.INVALID_SCHEMA);
        boolean force = call.target().flag("force");
        Optional<Mirror> mirror = Optional.of(call.target())
                .filter(target -> target.flag(RegistryRequest.AS_STANDBY))
                .map(_ -> new Mirror(
                        scopes(body, "removedConfigs"),
                        scopes(body, "removedModes"),
                        entries(body, RegistryExport.RETIRED).stream()
                                .map(ImportRoute::retired)
                                .toList()));
        List<ImportedVersion> versions = new ArrayList<>();
        Changes trial = new Changes(call.state(), 0);
        for (JsonFields fields : entries(body, "versions")) {
            ImportedVersion version = version(call, trial.state(), fields, warnings);
            var _ = makeRoom(trial, version, mirror);
            var _ = add(trial, version, force, mirror, _ -> {});
            versions.add(version);
        }
        Map<String, SubjectConfig> configs = new LinkedHashMap<>();
        for (JsonFields fields : entries(body, "configs")) {
            List<String> unsupported = SettingRoutes.unsupportedFields(fields);
            if (!unsupported.isEmpty()) {
                warnings.add("The configuration of " + Settings.label(scope(fields)) + " was imported without "
                        + unsupported + ", which Millrace does not support.");
            }
            SubjectConfig config = SettingRoutes.readConfig(fields);
            if (!config.equals(SubjectConfig.UNSET)) {
                configs.put(scope(fields), config);
            }
        }
        Map<String, Mode> modes = new LinkedHashMap<>();
        entries(body, "modes").forEach(fields -> modes.put(scope(fields), SettingRoutes.readMode(fields)));
        return new Page(body.number("highestId", 0), versions, configs, modes, force, mirror);
    }

    private static RetiredId retired(JsonFields fields) {
        return new RetiredId(
                fields.positive("id"),
                SchemaRoutes.parseGuid(fields.requiredText("mark")).orElseThrow(() -> fields.missing("mark")));
    }

    private static List<String> scopes(JsonFields body, String name) {
        return entries(body, name).stream().map(ImportRoute::scope).toList();
    }

    private static SubjectVersion add(
            Changes changes,
            ImportedVersion version,
            boolean force,
            Optional<Mirror> mirror,
            Consumer<String> warnings) {
        return mirror.isPresent() ? version.applyInStandby(changes, force, warnings) : version.apply(changes, force);
    }

    private static Optional<String> makeRoom(Changes changes, ImportedVersion version, Optional<Mirror> mirror) {
        return mirror.flatMap(_ -> Mirroring.makeRoom(changes, version.version()));
    }

    static List<JsonFields> entries(JsonFields body, String name) {
        List<JsonFields> entries = body.objects(name);
        if (entries.size() > ENTRIES_MAX) {
            throw new RegistryException(
                    ErrorCode.TOO_LARGE,
                    "The page has " + entries.size() + " " + name + ", but the limit is " + ENTRIES_MAX
                            + ". Send several pages.");
        }
        return entries;
    }

    private static String scope(JsonFields fields) {
        return SubjectNames.subjectOrGlobal(Objects.requireNonNullElse(fields.text("subject"), Settings.GLOBAL));
    }

    private ImportedVersion version(Call call, RegistryState state, JsonFields fields, List<String> warnings) {
        String subject = SubjectNames.subject(fields.requiredText("subject"));
        int number = fields.positive("version");
        SubjectVersion existing = state.subject(subject).versions().get(number);
        boolean stays = existing != null && !existing.deleted() && call.target().flag("keepExisting");
        SubjectVersion version = new SubjectVersion(
                subject,
                number,
                fields.positive("id"),
                !stays && Objects.requireNonNullElse(fields.flag("deleted"), false),
                fields.timestamp("ts"));
        try {
            SchemaContent content = fields.text("schema") == null
                    ? null
                    : parsers.limited(
                            call, () -> content(call, state, SubmittedSchema.read(fields, state), version, warnings));
            return new ImportedVersion(version, guid(fields), content);
        } catch (RegistryException e) {
            throw new RegistryException(e.error(), "Cannot import " + version.label() + ". " + e.getMessage(), e);
        }
    }

    /**
     * A schema that cannot be parsed here is kept, because clients need it to read their records. A known one is not parsed again, because a
     * standby imports all schemas after each change.
     */
    static SchemaContent content(
            Call call, RegistryState state, SubmittedSchema schema, SubjectVersion version, List<String> warnings) {
        Optional<SchemaContent> known =
                state.schema(version.id()).map(StoredSchema::content).filter(schema::isStoredAs);
        if (known.isPresent()) {
            return known.get();
        }
        try {
            return schema.verbatim(SchemaParser.parse(Parsers.text(call, state, schema)));
        } catch (InvalidSchemaException e) {
            warnings.add("Clients can read " + version.label() + ", but Millrace cannot parse it: "
                    + HeapSizes.shortened(String.valueOf(e.getMessage())));
            return schema.verbatim(null);
        }
    }

    static @Nullable UUID guid(JsonFields fields) {
        String text = fields.text("guid");
        return text == null
                ? null
                : SchemaRoutes.parseGuid(text)
                        .orElseThrow(() -> new RegistryException(
                                ErrorCode.INVALID_SCHEMA, "The field 'guid' is '" + text + "', but must be a UUID."));
    }

    private static Outcome apply(Changes changes, Page page) {
        changes.reserveIds(page.highestId());
        int imported = 0;
        List<String> warnings = new ArrayList<>();
        for (ImportedVersion version : page.versions()) {
            makeRoom(changes, version, page.mirror()).ifPresent(warnings::add);
            RegistryState before = changes.state();
            SubjectVersion here = add(changes, version, page.force(), page.mirror(), warnings::add);
            imported += before.subject(here.subject()).versions().containsKey(here.version()) ? 0 : 1;
            if (here.deleted() && !version.version().deleted()) {
                warnings.add("The registry keeps " + here.label() + " soft-deleted.");
            }
        }
        page.mirror()
                .map(Mirror::retired)
                .orElse(List.of())
                .forEach(id -> id.applyInStandby(changes, page.force(), warnings::add));
        page.mirror()
                .ifPresentOrElse(
                        mirror -> replaceSettings(changes, page, mirror), () -> addSettings(changes, page, warnings));
        return new Outcome(imported, page.versions().size() - imported, warnings);
    }

    private static void replaceSettings(Changes changes, Page page, Mirror mirror) {
        page.configs().forEach((subject, config) -> Mirroring.setConfig(changes, subject, config));
        page.modes().forEach((subject, mode) -> Mirroring.setMode(changes, subject, mode));
        mirror.removedConfigs().forEach(subject -> Mirroring.setConfig(changes, subject, null));
        mirror.removedModes().forEach(subject -> Mirroring.setMode(changes, subject, null));
    }

    private static void addSettings(Changes changes, Page page, List<String> warnings) {
        page.configs().forEach((subject, config) -> {
            SubjectConfig here = SettingChanges.importConfig(changes, subject, config);
            if (!here.equals(config)) {
                warnings.add(kept("configuration", subject, SettingRoutes.json(here), SettingRoutes.json(config)));
            }
        });
        page.modes().forEach((subject, mode) -> {
            Mode here = SettingChanges.importMode(changes, subject, mode);
            if (here != mode) {
                warnings.add(kept("mode", subject, here, mode));
            }
        });
    }

    private static String kept(String what, String subject, Object here, Object offered) {
        return "The " + what + " of " + Settings.label(subject) + " stays " + here + ". The import has " + offered
                + ".";
    }
}
