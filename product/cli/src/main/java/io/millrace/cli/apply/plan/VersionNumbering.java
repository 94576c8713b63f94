package io.millrace.cli.apply.plan;

import io.millrace.cli.apply.plan.Resources.SchemaVersion;
import io.millrace.cli.apply.plan.Resources.SubjectSpec;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the number that each version in the files has in a cluster, or will get there. A registry never reuses the number of a deleted
 * version, so the numbers differ between clusters. Those in the files are only labels for references.
 */
public final class VersionNumbering {
    /**
     * @param entry as a file has it
     * @param number in the cluster
     * @param source with the numbers of the cluster in its references
     * @param isNew whether it has to be registered
     */
    public record NumberedVersion(String subject, SchemaVersion entry, int number, SchemaSource source, boolean isNew) {
        boolean isRenumbered() {
            return entry.number() != Resources.UNSET && entry.number() != number;
        }
    }

    private final Resources wanted;
    private final Resources present;
    private final List<NumberedVersion> ordered = new ArrayList<>();
    private final Map<String, List<NumberedVersion>> bySubject = new HashMap<>();
    private final Set<String> inProgress = new HashSet<>();

    private VersionNumbering(Resources wanted, Resources present) {
        this.wanted = wanted;
        this.present = present;
    }

    /** Returns each version after the earlier ones of its subject, and after those that it refers to. */
    public static List<NumberedVersion> of(Resources wanted, Resources present) {
        var numbering = new VersionNumbering(wanted, present);
        wanted.subjects().keySet().forEach(subject -> numbering.advance(subject, Optional.empty()));
        return numbering.ordered;
    }

    /** Numbers the versions of a subject up to the one with a label, or else all. Two subjects can refer to each other. */
    private void advance(String subject, Optional<Integer> label) {
        if (!inProgress.add(subject)) {
            return;
        }
        List<SchemaVersion> entries =
                wanted.subjects().getOrDefault(subject, SubjectSpec.MISSING).versions();
        List<NumberedVersion> done = done(subject);
        while (done.size() < entries.size()
                && label.flatMap(each -> labelled(subject, each)).isEmpty()) {
            NumberedVersion version = number(subject, entries.get(done.size()));
            done.add(version);
            ordered.add(version);
        }
        inProgress.remove(subject);
    }

    private NumberedVersion number(String subject, SchemaVersion entry) {
        List<SchemaReference> references = new ArrayList<>();
        for (SchemaReference reference : entry.source().references()) {
            advance(reference.subject(), Optional.of(reference.version()));
            int number = labelled(reference.subject(), reference.version()).orElse(reference.version());
            references.add(new SchemaReference(reference.name(), reference.subject(), number));
        }
        var source = new SchemaSource(entry.source().type(), entry.source().text(), references);
        SubjectSpec inCluster = present.subjects().getOrDefault(subject, SubjectSpec.MISSING);
        List<Integer> same = Stream.concat(
                        inCluster.versions().stream(),
                        done(subject).stream()
                                .filter(NumberedVersion::isNew)
                                .map(version -> new SchemaVersion(version.number(), version.source())))
                .filter(version ->
                        version.source().equals(source) && version.attachments().containsAll(entry.attachments()))
                .map(SchemaVersion::number)
                .toList();
        if (same.isEmpty()) {
            int added =
                    (int) done(subject).stream().filter(NumberedVersion::isNew).count();
            return new NumberedVersion(subject, entry, inCluster.lastNumber() + added + 1, source, true);
        }
        // An import can give a subject the same schema twice.
        int number = same.contains(entry.number()) ? entry.number() : same.getLast();
        return new NumberedVersion(subject, entry, number, source, false);
    }

    private Optional<Integer> labelled(String subject, int label) {
        return done(subject).stream()
                .filter(version -> version.entry().number() == label)
                .map(NumberedVersion::number)
                .findFirst();
    }

    private List<NumberedVersion> done(String subject) {
        return bySubject.computeIfAbsent(subject, _ -> new ArrayList<>());
    }
}
