package io.millrace.cli.apply.cluster;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Resources.SchemaVersion;
import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.apply.plan.VersionNumbering;
import io.millrace.cli.apply.plan.VersionNumbering.NumberedVersion;
import io.millrace.client.VisibilityProbes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryErrorException;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.registry.VersionedSchema;
import io.millrace.insight.change.AclText;
import io.millrace.migration.schemas.RegistryUnavailableException;
import io.millrace.registry.state.Companions;
import io.millrace.registry.state.CompatibilityLevel;
import io.millrace.system.IoRunnable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads subjects, and those that references connect them with, into {@code found}, for a {@link ClusterStateReader}. */
record SubjectStateReader(
        RegistryClient registry, Resources wanted, Prefixes prefixes, Resources found, List<String> gaps) {
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final JsonMapper JSON = new JsonMapper();

    /**
     * Returns false if the cluster has no registry.
     *
     * @param defaultLevels gets the level of each subject for which the files set none
     */
    boolean read(Map<String, CompatibilityLevel> defaultLevels) {
        try {
            Set<String> hidden = new TreeSet<>();
            Deque<String> waiting = new ArrayDeque<>(wanted.subjects().keySet());
            wanted.subjects().values().stream().flatMap(SubjectSpec::referenced).forEach(waiting::add);
            for (String prefix : prefixes.of(Section.SCHEMAS)) {
                // The registry creates and deletes the second form of a Protobuf schema together with the first.
                registry.subjects(prefix, false).stream().map(Companions::owner).forEach(waiting::add);
            }
            if (wanted.subjects().isEmpty() && prefixes.covers(Section.SCHEMAS, "")) { // as in an export
                waiting.addAll(subjectsWithOnlyALevel());
            }
            for (var probe : VisibilityProbes.of(prefixes.of(Section.SCHEMAS), found.acls(), AclText::subject)
                    .entrySet()) {
                orHidden(probe.getValue(), hidden, () -> numbers(probe.getKey(), false));
            }
            while (!waiting.isEmpty()) {
                String subject = waiting.remove();
                if (!found.subjects().containsKey(subject) && !hidden.contains(subject)) {
                    orHidden(subject, hidden, () -> {
                        SubjectSpec read = read(subject, defaultLevels);
                        read.referenced().forEach(waiting::add);
                        waiting.addAll(referrers(subject, read));
                    });
                }
            }
            addSpellings(hidden);
            HiddenNames.gap("You may not read all subjects with these names", hidden, "Read")
                    .ifPresent(gaps::add);
            return true;
        } catch (IOException e) {
            if (e instanceof RegistryErrorException error && error.status() == RegistryErrorException.NO_REGISTRY) {
                return false;
            }
            throw RegistryUnavailableException.orRefusal(
                    "read the schemas", e, "Check the registry with 'millrace schema list'.");
        }
    }

    /** Only the snapshot of Millrace's registry has them. It needs DescribeConfigs on the cluster, as a complete export does anyway. */
    private Set<String> subjectsWithOnlyALevel() throws IOException {
        Set<String> subjects = new TreeSet<>();
        try {
            RegistryExport.read(
                            registry,
                            RegistryExport.EMPTY_REVISION,
                            page -> JSON.readTree(page)
                                    .path("configs")
                                    .valueStream()
                                    .filter(config ->
                                            config.hasNonNull("subject") && config.hasNonNull("compatibilityLevel"))
                                    .map(config -> config.path("subject").asText())
                                    .toList())
                    .ifPresent(export -> export.pages().forEach(subjects::addAll));
        } catch (RegistryErrorException e) {
            if (e.status() != FORBIDDEN && e.status() != NOT_FOUND) {
                throw e;
            }
        }
        if (!subjects.isEmpty()) {
            registry.subjects("", true).forEach(subjects::remove); // a deleted subject keeps its level
        }
        return subjects;
    }

    private static void orHidden(String name, Set<String> hidden, IoRunnable read) throws IOException {
        try {
            read.run();
        } catch (RegistryErrorException e) {
            if (e.status() != FORBIDDEN) {
                throw e;
            }
            hidden.add(name);
        }
    }

    private SubjectSpec read(String subject, Map<String, CompatibilityLevel> defaultLevels) throws IOException {
        List<SchemaVersion> versions = new ArrayList<>();
        for (int number : numbers(subject, false)) {
            VersionedSchema version = registry.version(subject, number, false);
            SchemaSource source = version.source();
            // Without the names of its rules, so that it equals the entry of a file.
            versions.add(new SchemaVersion(
                    number,
                    new SchemaSource(source.type(), source.text(), source.references()),
                    version.attachments()));
        }
        Optional<CompatibilityLevel> level = registry.compatibility(subject).map(CompatibilityLevel::valueOf);
        SubjectSpec inFile = wanted.subjects().get(subject);
        int last = 0;
        if (inFile != null) {
            last = numbers(subject, true).stream()
                    .mapToInt(Integer::intValue)
                    .max()
                    .orElse(0);
            if (inFile.compatibility().isEmpty()) {
                defaultLevels.put(
                        subject,
                        CompatibilityLevel.valueOf(
                                level.isPresent()
                                        ? registry.defaultCompatibility()
                                        : registry.effectiveCompatibility(subject)));
            }
        }
        var read = new SubjectSpec(level, versions, last);
        found.subjects().put(subject, read);
        return read;
    }

    /** The subjects that refer to one which is to be pruned. With the empty prefix, all subjects are read anyway. */
    private Set<String> referrers(String subject, SubjectSpec read) throws IOException {
        Set<String> referrers = new TreeSet<>();
        if (prefixes.covers(Section.SCHEMAS, subject)
                && !prefixes.covers(Section.SCHEMAS, "")
                && !wanted.subjects().containsKey(subject)) {
            for (SchemaVersion version : read.versions()) {
                for (int id : registry.referencedBy(subject, version.number())) {
                    registry.subjectsOf(id).stream().map(Companions::owner).forEach(referrers::add);
                }
            }
        }
        return referrers;
    }

    /** Only the registry knows which texts it takes for one schema. Each version that it finds can change the references to that version. */
    private void addSpellings(Set<String> hidden) throws IOException {
        Set<Map.Entry<String, SchemaSource>> asked = new HashSet<>();
        int before;
        do {
            before = asked.size();
            for (NumberedVersion version : VersionNumbering.of(wanted, found)) {
                if (version.isNew() && asked.add(Map.entry(version.subject(), version.source()))) {
                    orHidden(version.subject(), hidden, () -> addSpelling(version.subject(), version.source()));
                }
            }
        } while (asked.size() > before);
    }

    private void addSpelling(String subject, SchemaSource source) throws IOException {
        SubjectSpec present = found.subjects().get(subject);
        if (present == null || present.versions().isEmpty()) {
            return;
        }
        try {
            registry.lookUp(subject, source, false).ifPresent(same -> {
                List<SchemaVersion> versions = new ArrayList<>(present.versions());
                versions.add(new SchemaVersion(same.version(), source, same.attachments()));
                found.subjects().put(subject, new SubjectSpec(present.compatibility(), versions, present.lastNumber()));
            });
        } catch (RegistryErrorException e) {
            // The plan explains an invalid schema, or adds the version that it refers to.
            if (e.errorCode() != RegistryErrorException.INVALID_SCHEMA) {
                throw e;
            }
        }
    }

    private List<Integer> numbers(String subject, boolean includeDeleted) throws IOException {
        try {
            return registry.versions(subject, includeDeleted);
        } catch (RegistryErrorException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return List.of();
        }
    }
}
