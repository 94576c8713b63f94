package io.millrace.registry.state;

import java.util.List;
import java.util.Optional;

/**
 * A version that only the standby has, because it was registered there before a failover. The primary puts it aside, so that it can read the
 * records of producers that still use its id.
 *
 * @param imported the version in its place aside
 * @param referenced the versions to which its schema refers in the primary
 */
public record LostVersion(ImportedVersion imported, List<SubjectVersion> referenced) {
    /** Whether the registry has deleted the schema with this id permanently. That must not be undone. */
    public static boolean isRetired(RegistryState state, int id) {
        return state.schemaIndex().retired().containsKey(id);
    }

    /** Returns the version that stands for one of the standby: the same, if the registry has it, or else its place aside. */
    public static SubjectVersion locate(RegistryState state, SubjectVersion ofStandby) {
        return findWithSameId(state, ofStandby).orElseGet(() -> Mirroring.aside(ofStandby));
    }

    private static Optional<SubjectVersion> findWithSameId(RegistryState state, SubjectVersion version) {
        return find(state, version).filter(own -> own.id() == version.id());
    }

    private static Optional<SubjectVersion> find(RegistryState state, SubjectVersion version) {
        return Optional.ofNullable(state.subject(version.subject()).versions().get(version.version()));
    }

    /**
     * Adds those of the located versions that are still missing aside.
     *
     * @throws RegistryException with IMPORT_CONFLICT if the registry has deleted or replaced one of them
     */
    public static void provide(Changes changes, List<SubjectVersion> located) {
        for (SubjectVersion version : located) {
            var _ = new ImportedVersion(
                            version.equals(Mirroring.aside(version)) ? version : present(changes, version), null, null)
                    .apply(changes, false);
        }
    }

    private static SubjectVersion present(Changes changes, SubjectVersion version) {
        return findWithSameId(changes.state(), version)
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.IMPORT_CONFLICT,
                        "A schema refers to " + version.label() + ", which was deleted during the request."));
    }

    /** Returns whether the version was added. */
    public boolean apply(Changes changes) {
        SubjectVersion version = imported.version();
        if (isRetired(changes.state(), version.id())
                || find(changes.state(), version).filter(version::equals).isPresent()) {
            return false;
        }
        provide(changes, referenced);
        var _ = imported.apply(changes, false);
        return true;
    }
}
