package io.millrace.registry.state;

import io.millrace.formats.registry.RegistryExport;
import io.millrace.registry.state.RegistryRecord.ConfigSet;
import io.millrace.registry.state.RegistryRecord.ModeSet;
import io.millrace.registry.state.RegistryRecord.VersionRemoved;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lets the registry of a standby give way to its primary's, in any mode. Schemas stay readable by their ids, because the standby keeps deleted records for a time. */
public final class Mirroring {
    /** Ends the name of the subject that gets, soft-deleted, the versions that the primary has replaced. */
    private static final String REMOVED = ".removed";

    private Mirroring() {}

    /**
     * Prepares the import of a version of the primary: restores this registry's version if it is only soft-deleted, or moves it aside if it has another id.
     *
     * @param rewinds whether this cluster was the primary, and may have the only copy of its version
     * @return sentences about what was moved or lost
     */
    public static List<String> makeRoom(Changes changes, SubjectVersion wanted, boolean rewinds) {
        SubjectVersion present =
                changes.state().subject(wanted.subject()).versions().get(wanted.version());
        if (present == null) {
            return List.of();
        }
        if (present.id() == wanted.id()) {
            if (!wanted.deleted() && !present.equals(wanted)) {
                changes.add(new VersionSet(wanted));
            }
            return List.of();
        }
        List<String> notes = removeReferrers(changes, present);
        String aside = present.subject() + (rewinds ? RegistryExport.REWOUND : REMOVED);
        changes.add(
                new VersionSet(new SubjectVersion(aside, present.id(), present.id(), !rewinds, present.timestampMs())));
        changes.add(new VersionRemoved(present.subject(), present.version()));
        notes.add("The primary has another " + present.label() + ". This cluster's is now version " + present.id()
                + " of " + aside + '.');
        return notes;
    }

    /** A reference names a version, so it would lead to the primary's schema. Without recursion, because a chain can have any length. */
    private static List<String> removeReferrers(Changes changes, SubjectVersion version) {
        List<String> notes = new ArrayList<>();
        Deque<SubjectVersion> path = new ArrayDeque<>(List.of(version));
        while (true) {
            Optional<SubjectVersion> referrer =
                    changes.state().referrers(path.getLast()).findFirst();
            if (referrer.isPresent()) {
                path.addLast(referrer.get());
            } else if (path.size() == 1) {
                return notes;
            } else {
                SubjectVersion last = path.removeLast();
                Deletions.remove(changes, last);
                notes.add("The standby has deleted " + last.label() + " with the id " + last.id()
                        + ", because it depends on the replaced " + version.label() + '.');
            }
        }
    }

    /** @param config null to remove it */
    public static void setConfig(Changes changes, String subject, @Nullable SubjectConfig config) {
        if (!Objects.equals(changes.state().settings().configs().get(subject), config)) {
            changes.add(new ConfigSet(subject, config));
        }
    }

    /** @param mode null to remove it */
    public static void setMode(Changes changes, String subject, @Nullable Mode mode) {
        if (changes.state().settings().modes().get(subject) != mode) {
            changes.add(new ModeSet(subject, mode));
        }
    }
}
