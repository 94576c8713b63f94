package io.millrace.registry.state;

import java.util.stream.Stream;

/**
 * Relates a version to its companion: the same Protobuf schema with a second id, for clients that count map entries in the other way. The
 * companion has the same version number in a subject of its own, so every tool that copies subjects keeps its id.
 */
public final class Companions {
    public static final String SUFFIX = "~map-entries";

    private Companions() {}

    /** The subject whose companions this one holds. Any other subject is its own owner. */
    public static String owner(String subject) {
        int end = subject.length() - SUFFIX.length();
        return end > 0 && subject.endsWith(SUFFIX) ? subject.substring(0, end) : subject;
    }

    /** The companion, if there is one, and then the version itself. */
    public static Stream<SubjectVersion> with(RegistryState state, SubjectVersion version) {
        return Stream.concat(sameNumber(state, version.subject() + SUFFIX, version), Stream.of(version));
    }

    /** The versions of a subject whose companions have an id, each with that id in place of its own. */
    public static Stream<SubjectVersion> ownersOf(RegistryState state, String subject, int id) {
        return state.versionsWithIdIn(subject + SUFFIX, id)
                .flatMap(companion -> sameNumber(state, subject, companion))
                .map(owner -> withId(owner, id));
    }

    /** The version, and then the same with the id of its companion, if there is one. */
    public static Stream<SubjectVersion> withEachId(RegistryState state, SubjectVersion version) {
        return Stream.concat(
                Stream.of(version),
                sameNumber(state, version.subject() + SUFFIX, version)
                        .map(companion -> withId(version, companion.id())));
    }

    private static SubjectVersion withId(SubjectVersion version, int id) {
        return new SubjectVersion(version.subject(), version.version(), id, version.deleted(), version.timestampMs());
    }

    /** Records of a version can have the id of its companion, so that id stays while the version is in use. */
    static void requireNoLiveOwner(RegistryState state, SubjectVersion version) {
        String owner = owner(version.subject());
        if (!owner.equals(version.subject())
                && sameNumber(state, owner, version).anyMatch(each -> !each.deleted())) {
            throw new RegistryException(
                    ErrorCode.REFERENCE_EXISTS,
                    "Cannot delete " + version.label() + " permanently: records of subject '" + owner
                            + "' can have its id. Delete the version there, which deletes both.");
        }
    }

    private static Stream<SubjectVersion> sameNumber(RegistryState state, String subject, SubjectVersion version) {
        return Stream.ofNullable(state.subject(subject).versions().get(version.version()));
    }
}
