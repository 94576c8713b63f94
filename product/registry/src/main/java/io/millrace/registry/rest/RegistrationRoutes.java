package io.millrace.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.registry.state.Changes;
import io.millrace.registry.state.Companions;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.ImportedVersion;
import io.millrace.registry.state.Mode;
import io.millrace.registry.state.Registration;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.SchemaContent;
import io.millrace.registry.state.Settings;
import io.millrace.registry.state.SubjectVersion;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests that submit a schema: registration, look-up by content, and tests of compatibility.
 *
 * @param readOnlyReason empty while this registry may assign ids
 */
record RegistrationRoutes(Parsers parsers, SchemaResponses json, Supplier<Optional<String>> readOnlyReason) {
    /** Each further attempt means that another client has changed the subject. */
    private static final int ATTEMPTS_MAX = 100;

    /** Either the version that has the schema already, or the write that adds it. */
    private record Plan(
            @Nullable SubjectVersion existing, @Nullable Registration registration) {}

    private record Registered(SubjectVersion version, UUID guid) {
        static Registered in(RegistryState state, SubjectVersion version) {
            return new Registered(version, state.schemaOf(version).guid());
        }

        String detail() {
            return "version " + version.version() + ", id " + version.id();
        }

        /** Has no schema: clients would cache it in place of the format that they need. */
        RegistryResponse response() {
            return Responses.json(Responses.object()
                    .put("id", version.id())
                    .put("version", version.version())
                    .put("guid", guid.toString()));
        }
    }

    RegistryResponse register(Call call) {
        String subject = call.subject(AclOperation.WRITE);
        JsonFields fields = call.body(ErrorCode.INVALID_SCHEMA);
        if (fields.number("id", -1) >= 0 && call.state().settings().mode(subject) == Mode.IMPORT) {
            return registerWithId(call, subject, fields).response();
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Optional<Registered> registered =
                    tryToRegister(call, attempt == 0 ? call.state() : call.readAgain(), subject, fields);
            if (registered.isPresent()) {
                return registered.get().response();
            }
        }
        throw new RegistryException(
                ErrorCode.OVERLOADED, "Other clients keep changing subject '" + subject + "'. Try again.");
    }

    private Optional<Registered> tryToRegister(Call call, RegistryState state, String subject, JsonFields fields) {
        Plan plan = parsers.limited(call, () -> plan(call, state, subject, fields));
        Registration registration = plan.registration();
        if (registration == null) {
            return Optional.ofNullable(plan.existing()).map(version -> Registered.in(state, version));
        }
        return call.write(
                "RegisterSchema",
                subject,
                changes -> registration.apply(changes).map(version -> Registered.in(changes.state(), version)),
                registered -> registered.orElseThrow().detail());
    }

    private Plan plan(Call call, RegistryState state, String subject, JsonFields fields) {
        Candidate candidate = new Candidate(parsers, call, state, subject, fields);
        // Clients send 0 or -1 for a field that is not set.
        int id = fields.number("id", 0);
        int version = Math.max(0, fields.number("version", 0));
        Optional<SubjectVersion> existing = candidate
                .find(false)
                .filter(found -> (id <= 0 || id == found.id()) && (version == 0 || version == found.version()));
        if (existing.isPresent()) {
            return new Plan(existing.get(), null);
        }
        Registration.requireMode(state.settings(), subject);
        readOnlyReason.get().ifPresent(reason -> {
            throw new RegistryException(ErrorCode.NOT_PERMITTED, reason);
        });
        if (id > 0) {
            throw notInImportMode(subject);
        }
        if (!Companions.owner(subject).equals(subject)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "The suffix " + Companions.SUFFIX + " is reserved. Register the schema in subject '"
                            + Companions.owner(subject) + "'.");
        }
        CompatibilityCheck check = candidate.check();
        List<String> problems = check.problems(state.subject(subject));
        if (!problems.isEmpty()) {
            throw new RegistryException(
                    ErrorCode.INCOMPATIBLE_SCHEMA,
                    "Schema being registered is incompatible with an earlier schema of subject '" + subject
                            + "', whose compatibility level is " + check.level() + ". " + String.join("; ", problems));
        }
        return new Plan(null, new Registration(state, subject, candidate.content(), candidate.companion(), version));
    }

    private Registered registerWithId(Call call, String subject, JsonFields fields) {
        call.require(AclOperation.ALTER_CONFIGS, Settings.GLOBAL);
        Candidate candidate = new Candidate(parsers, call, call.state(), subject, fields);
        SchemaContent content = parsers.limited(call, candidate::verbatim);
        ImportedVersion imported = new ImportedVersion(
                new SubjectVersion(subject, Math.max(0, fields.number("version", 0)), fields.positive("id"), false, 0),
                ImportRoute.guid(fields),
                content);
        boolean force = call.target().flag("force");
        return call.write("RegisterSchema", subject, changes -> add(changes, imported, force), Registered::detail);
    }

    private static Registered add(Changes changes, ImportedVersion imported, boolean force) {
        String subject = imported.version().subject();
        if (changes.state().settings().mode(subject) != Mode.IMPORT) {
            throw notInImportMode(subject);
        }
        SubjectVersion version;
        try {
            version = imported.apply(changes, force);
        } catch (RegistryException e) {
            throw e.error() == ErrorCode.IMPORT_CONFLICT
                    ? new RegistryException(ErrorCode.NOT_PERMITTED, String.valueOf(e.getMessage()), e)
                    : e;
        }
        if (version.deleted()) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED,
                    "Cannot import " + version.label() + ": it is soft-deleted here. Delete it permanently first.");
        }
        return Registered.in(changes.state(), version);
    }

    private static RegistryException notInImportMode(String subject) {
        return new RegistryException(
                ErrorCode.NOT_PERMITTED,
                "Subject '" + subject
                        + "' is not in import mode. Leave out the field 'id', or set the mode IMPORT with PUT /mode.");
    }

    RegistryResponse lookUp(Call call) {
        String subject = call.subject(AclOperation.READ);
        boolean deleted = call.target().flag("deleted");
        Candidate candidate = new Candidate(parsers, call, call.state(), subject, call.body(ErrorCode.INVALID_SCHEMA));
        if (!call.state().subject(subject).exists(deleted)) {
            throw RegistryException.subjectNotFound(subject);
        }
        SubjectVersion version = parsers.limited(call, () -> candidate.lookUp(deleted))
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.SCHEMA_NOT_FOUND, "Schema not found in subject '" + subject + "'."));
        return Responses.json(json.version(call, version));
    }

    /** Tests a schema as its registration would. */
    RegistryResponse testAgainstSubject(Call call) {
        String subject = call.subject(AclOperation.READ);
        Candidate candidate = new Candidate(parsers, call, call.state(), subject, call.body(ErrorCode.INVALID_SCHEMA));
        return test(
                call,
                () -> candidate.find(false).isPresent()
                        ? List.of()
                        : candidate.check().problems(call.state().subject(subject)));
    }

    RegistryResponse testAgainstVersion(Call call) {
        String subject = call.subject(AclOperation.READ);
        // Build plug-ins ask this before the first registration.
        if (call.version() == SubjectVersion.LATEST
                && !call.state().subject(subject).exists(false)) {
            return testAgainstSubject(call);
        }
        SubjectVersion version = call.state().subject(subject).version(call.version(), false);
        Candidate candidate = new Candidate(parsers, call, call.state(), subject, call.body(ErrorCode.INVALID_SCHEMA));
        return test(call, () -> candidate.check().problems(version));
    }

    private RegistryResponse test(Call call, Supplier<List<String>> check) {
        List<String> problems = parsers.limited(call, check);
        ObjectNode body = Responses.object().put("is_compatible", problems.isEmpty());
        if (call.target().flag("verbose")) {
            problems.forEach(body.putArray("messages")::add);
        }
        return Responses.json(body);
    }
}
