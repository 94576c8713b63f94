package io.millrace.cli.apply.plan;

import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.cli.apply.plan.VersionNumbering.NumberedVersion;
import io.millrace.cli.schema.FileCompatibility;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.SchemaImports;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaText;
import io.millrace.insight.change.AclText;
import io.millrace.registry.state.CompatibilityLevel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the versions and compatibility levels of subjects, and checks each new version as the registry will. */
final class SchemaPlanner {
    private final PlanDraft draft;
    private final List<String> surplus;
    private final Set<String> deleted = new HashSet<>();

    /** The versions of each subject after the changes that are planned so far. */
    private final Map<String, SortedMap<Integer, SchemaSource>> planned = new HashMap<>();

    SchemaPlanner(PlanDraft draft) {
        this.draft = draft;
        this.surplus = draft.surplus(Section.SCHEMAS, Resources::subjects).stream()
                .filter(subject -> !versions(subject).isEmpty())
                .toList();
    }

    void plan() {
        draft.wanted.subjects().forEach(this::planLevel);
        List<NumberedVersion> numbered = VersionNumbering.of(draft.wanted, draft.present);
        Map<String, List<NumberedVersion>> bySubject = numbered.stream()
                .collect(Collectors.groupingBy(NumberedVersion::subject, TreeMap::new, Collectors.toList()));
        Set<String> refused = new HashSet<>();
        bySubject.forEach((subject, versions) -> {
            if (refusesOlderVersion(subject, versions)) {
                refused.add(subject);
            }
        });
        for (NumberedVersion version : numbered) {
            refuseAmbiguousReferences(version, bySubject);
            if (version.isNew() && !refused.contains(version.subject())) {
                register(version);
            }
        }
        bySubject.keySet().removeAll(refused);
        bySubject.values().forEach(versions -> warnOfNewerVersion(versions.getLast()));
        refuseDanglingReferences();
        surplus.forEach(this::delete);
    }

    /** The registry would refuse such a deletion too, but only after all other changes. */
    private void refuseDanglingReferences() {
        Stream.concat(draft.wanted.subjects().keySet().stream(), draft.present.subjects().keySet().stream())
                .distinct()
                .filter(subject -> !surplus.contains(subject))
                .forEach(subject -> Stream.of(
                                draft.wanted.subjects().getOrDefault(subject, SubjectSpec.MISSING), present(subject))
                        .flatMap(SubjectSpec::referenced)
                        .distinct()
                        .filter(surplus::contains)
                        .forEach(other -> draft.problem(
                                new ResourceId(Section.SCHEMAS, subject),
                                "It refers to " + other
                                        + ", which --prune would delete. Add that subject to a file.")));
    }

    private SubjectSpec present(String subject) {
        return draft.present.subjects().getOrDefault(subject, SubjectSpec.MISSING);
    }

    private SortedMap<Integer, SchemaSource> versions(String subject) {
        return planned.computeIfAbsent(subject, _ -> {
            SortedMap<Integer, SchemaSource> versions = new TreeMap<>();
            present(subject).versions().forEach(version -> versions.putIfAbsent(version.number(), version.source()));
            return versions;
        });
    }

    private void planLevel(String subject, SubjectSpec wanted) {
        if (!wanted.compatibility().equals(present(subject).compatibility())) {
            draft.add(
                    Change.Action.ALTER,
                    new ResourceId(Section.SCHEMAS, subject),
                    wanted.compatibility()
                            .map(level -> "compatibility=" + AclText.word(level))
                            .orElse("compatibility unset"),
                    "",
                    new ChangeRequest.SetCompatibility(wanted.compatibility()));
        }
    }

    private void warnOfNewerVersion(NumberedVersion last) {
        int latest = versions(last.subject()).lastKey();
        if (last.number() < latest) {
            draft.warn(
                    new ResourceId(Section.SCHEMAS, last.subject()),
                    "The last schema in the file is version " + last.number() + ", but version " + latest
                            + " stays the latest.");
        }
    }

    /** A registry only appends, so an older schema that was deleted would come back as the latest. */
    private boolean refusesOlderVersion(String subject, List<NumberedVersion> wanted) {
        for (int i = 1; i < wanted.size(); i++) {
            int later = wanted.get(i).number();
            if (wanted.get(i - 1).isNew() && later <= present(subject).lastNumber()) {
                draft.problem(
                        new ResourceId(Section.SCHEMAS, subject),
                        "The cluster lacks entry " + i + " of 'versions', but has the next one as version " + later
                                + ". Remove the entry if that version was deleted, or move it to the end to make it the latest.");
                return true;
            }
        }
        return false;
    }

    /** A number that is no label means the cluster's version, which is probably another schema if the labels differ from the numbers. */
    private void refuseAmbiguousReferences(NumberedVersion version, Map<String, List<NumberedVersion>> bySubject) {
        for (SchemaReference reference : version.entry().source().references()) {
            List<NumberedVersion> targets = bySubject.getOrDefault(reference.subject(), List.of());
            if (targets.stream().anyMatch(NumberedVersion::isRenumbered)
                    && targets.stream().noneMatch(target -> target.entry().number() == reference.version())) {
                draft.problem(
                        new ResourceId(Section.SCHEMAS, version.subject()),
                        "It refers to version " + reference.version() + " of " + reference.subject()
                                + ", whose versions have other numbers in this cluster than in the files. Give one of its entries 'version: "
                                + reference.version() + "', or correct the reference.");
            }
        }
    }

    private void register(NumberedVersion version) {
        var id = new ResourceId(Section.SCHEMAS, version.subject());
        int number = version.number();
        SchemaSource source = version.source();
        CompatibilityLevel level = draft.wanted
                .subjects()
                .getOrDefault(id.name(), SubjectSpec.MISSING)
                .compatibility()
                .orElse(draft.cluster.defaultLevels().getOrDefault(id.name(), CompatibilityLevel.BACKWARD));
        if (!version.entry().attachments().isEmpty()) {
            draft.problem(
                    id,
                    "The new version " + number
                            + " would lack the rules or metadata of its original, which files cannot hold."
                            + " Copy the subject with 'millrace migrate --from HOST:PORT', or register that version with the registry's REST API."
                            + " To register it without them, remove 'omitted' from its entry.");
        }
        if (version.isRenumbered()) {
            draft.warn(
                    id,
                    "Version " + version.entry().number() + " of the file becomes version " + number
                            + " in this cluster. References in these files follow it. Clients and other files need the new number.");
        }
        SortedMap<Integer, SchemaSource> versions = versions(id.name());
        try {
            var candidate =
                    new FileCompatibility.Named("version " + number, SchemaParser.parseNew(withImports(source)));
            candidate.schema().ambiguity().ifPresent(reason -> draft.problem(id, reason));
            List<FileCompatibility.Named> earlier = new ArrayList<>();
            for (var old : versions.entrySet()) {
                if (level != CompatibilityLevel.NONE
                        && (level.isTransitive() || old.getKey().equals(versions.lastKey()))) {
                    earlier.add(new FileCompatibility.Named(
                            "version " + old.getKey(), SchemaParser.parse(withImports(old.getValue()))));
                }
            }
            List<String> reasons = FileCompatibility.problems(candidate, earlier, level);
            if (!reasons.isEmpty()) {
                String advice = present(id.name()).versions().isEmpty()
                        ? " If these versions come from another cluster, apply the subject once with 'compatibility: none'."
                        : "";
                draft.problem(
                        id,
                        "The new version " + number + " is incompatible at the level " + AclText.word(level) + ". "
                                + reasons.getFirst() + advice);
            }
        } catch (InvalidSchemaException e) {
            draft.problem(id, "The new version " + number + " is invalid. " + e.getMessage());
        }
        draft.add(
                versions.isEmpty() ? Change.Action.CREATE : Change.Action.ALTER,
                id,
                "version " + number + " (" + source.type().label() + ')',
                "",
                new ChangeRequest.RegisterSchema(source));
        versions.put(number, source);
    }

    private SchemaText withImports(SchemaSource source) throws InvalidSchemaException {
        return SchemaImports.<InvalidSchemaException>resolve(source, reference -> {
            SchemaSource found = versions(reference.subject()).get(reference.version());
            if (found == null) {
                throw new InvalidSchemaException("It refers to version " + reference.version() + " of "
                        + reference.subject() + ", which neither the cluster nor a file has.");
            }
            return found;
        });
    }

    /** Deletes a subject after those that refer to it. */
    private void delete(String subject) {
        if (deleted.add(subject)) {
            surplus.stream()
                    .filter(other -> present(other).referenced().anyMatch(subject::equals))
                    .forEach(this::delete);
            draft.add(
                    Change.Action.DELETE,
                    new ResourceId(Section.SCHEMAS, subject),
                    "",
                    "all its versions",
                    new ChangeRequest.DeleteSubject());
        }
    }
}
