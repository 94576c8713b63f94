package io.millrace.cli.apply.file;

import io.millrace.cli.apply.plan.DesiredState;
import io.millrace.cli.apply.plan.Places;
import io.millrace.cli.apply.plan.Prefixes;
import io.millrace.cli.apply.plan.ResourceId;
import io.millrace.cli.apply.plan.Resources;
import io.millrace.cli.apply.plan.Section;
import io.millrace.cli.command.CliException;
import io.millrace.metadata.team.TeamLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Joins files into one {@link DesiredState}, and reports the faults of all their entries at once. */
public final class DesiredFiles {
    private static final int ERRORS_MAX = 50;

    private final Resources resources = new Resources();
    private final Places places = new Places();
    private final Map<Section, Set<String>> prefixes = new EnumMap<>(Section.class);
    private final List<String> incomplete = new ArrayList<>();
    private final Set<String> errors = new LinkedHashSet<>();
    private final StrimziTopics strimzi = new StrimziTopics();
    private Optional<DesiredState.NamedCluster> cluster = Optional.empty();

    private DesiredFiles() {}

    /**
     * @param arguments files, directories, or "-" for stdin
     * @throws CliException with a line for each fault
     */
    public static DesiredState read(List<Path> arguments) {
        var files = new DesiredFiles();
        InputFiles.find(arguments).forEach(file -> files.addFile(file, InputFiles.read(file)));
        return files.finish();
    }

    /** Reads the text of one file. */
    public static DesiredState parse(Path file, String text) {
        var files = new DesiredFiles();
        files.addFile(file, text);
        return files.finish();
    }

    private DesiredState finish() {
        if (!errors.isEmpty()) {
            throw CliException.usage(errors.stream().limit(ERRORS_MAX).collect(Collectors.joining("\n"))
                    + (errors.size() > ERRORS_MAX ? "\nMore errors: " + (errors.size() - ERRORS_MAX) + '.' : "")
                    + "\nNothing was changed.");
        }
        return new DesiredState(resources, new Prefixes(prefixes), cluster, incomplete, places);
    }

    private void collectingErrors(Runnable read) {
        try {
            read.run();
        } catch (InvalidEntryException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
    }

    /** A failed command can leave an empty file, after which --prune would delete what the file had. */
    private void addFile(Path file, String text) {
        collectingErrors(() -> {
            List<YamlValue> documents = YamlTree.documents(InputFiles.name(file), text);
            if (documents.isEmpty()) {
                errors.add(InputFiles.name(file) + ":1: The file is empty. If that is intended, write {} into it.");
            }
            for (YamlValue document : documents) {
                if (StrimziTopics.isResource(document)) {
                    collectingErrors(() -> addResources(file, document));
                } else {
                    addDocument(file, document.as(FileShape.FILE));
                }
            }
        });
    }

    private void addResources(Path file, YamlValue document) {
        for (YamlValue resource : StrimziTopics.resources(document)) {
            collectingErrors(() -> addEntry(file, Section.TOPICS, strimzi.entry(resource)));
        }
    }

    private void addDocument(Path file, YamlValue document) {
        document.find("cluster").ifPresent(this::addCluster);
        document.find("incomplete").ifPresent(mark -> incomplete.add(mark.place()));
        List<String> owned = document.find("prefixes").map(YamlValue::oneOrMore).orElse(List.of()).stream()
                .map(DesiredFiles::prefix)
                .toList();
        for (Section section : Section.values()) {
            document.find(section.field())
                    .filter(value -> !value.isNull())
                    .ifPresent(value -> collectingErrors(() -> {
                        owned.forEach(prefix -> prefixes.computeIfAbsent(section, _ -> new TreeSet<>())
                                .add(prefix));
                        boolean isList = section == Section.ACLS || section == Section.QUOTAS;
                        (isList ? value.items() : value.entries())
                                .forEach(entry -> collectingErrors(() -> addEntry(file, section, entry)));
                    }));
        }
    }

    private static String prefix(YamlValue value) {
        String prefix = value.word().replaceFirst("\\*$", "");
        if (prefix.contains("*")) {
            throw value.invalid("the start of names, such as billing. or '*' for all");
        }
        return prefix;
    }

    private void addCluster(YamlValue value) {
        var first = cluster.orElse(new DesiredState.NamedCluster(value.word(), value.place()));
        if (!first.name().equals(value.word())) {
            throw value.error("This file is for the cluster '" + value.word() + "', but " + first.place() + " is for '"
                    + first.name() + "'. Apply them separately.");
        }
        cluster = Optional.of(first);
    }

    private void addEntry(Path file, Section section, YamlValue entry) {
        if (entry.name().isBlank()) {
            throw entry.error("The name is empty. Write one.");
        }
        var id = new ResourceId(section, entry.name());
        switch (section) {
            case TOPICS -> put(resources.topics(), id.name(), TopicEntries.readTopic(entry), id, entry);
            case QUEUES -> put(resources.queues(), id.name(), TopicEntries.readQueue(entry), id, entry);
            case USERS -> put(resources.users(), id.name(), UserEntries.read(entry, file), id, entry);
            case USER_GROUPS ->
                put(
                        resources.userGroups(),
                        id.name(),
                        entry.items().stream().map(YamlValue::word).collect(Collectors.toSet()),
                        id,
                        entry);
            case SCHEMAS -> put(resources.subjects(), id.name(), SubjectEntries.read(entry, file), id, entry);
            case CONNECTORS -> {
                Resources.ConnectorSpec connector = ConnectorEntries.read(entry);
                put(resources.connectors(), id.name(), connector, ResourceId.ofConnector(id.name(), connector), entry);
            }
            case TABLES -> put(resources.connectors(), id.connector(), ConnectorEntries.readTable(entry), id, entry);
            case QUOTAS -> {
                ClientQuotaEntity entity = QuotaEntries.readEntity(entry);
                put(resources.quotas(), entity, QuotaEntries.readLimits(entry, entity), ResourceId.of(entity), entry);
            }
            case LIMITS -> put(resources.quotas(), TeamLimits.entity(id.name()), LimitEntries.read(entry), id, entry);
            case ACLS -> {
                for (AclBinding acl : AclEntries.read(entry)) {
                    resources.acls().add(acl);
                    places.add(ResourceId.of(acl), "", entry.place());
                }
            }
        }
    }

    /** Several files may describe a resource if they agree. */
    private <K, V> void put(Map<K, V> all, K key, V value, ResourceId id, YamlValue entry) {
        V first = all.putIfAbsent(key, value);
        if (first != null && !first.equals(value)) {
            throw entry.error(id + ": " + places.of(id).orElse("Another section")
                    + " describes it differently. Keep one of them.");
        }
        places.add(id, "", entry.place());
        if (id.section() == Section.TOPICS || id.section() == Section.QUEUES || id.section() == Section.CONNECTORS) {
            Stream.concat(
                            entry.entries().stream()
                                    .filter(field -> !field.name().equals("config")),
                            entry.entriesOf("config").stream())
                    .forEach(field -> places.add(
                            id, TopicEntries.QUEUE_KEYS.getOrDefault(field.name(), field.name()), field.place()));
        }
    }
}
