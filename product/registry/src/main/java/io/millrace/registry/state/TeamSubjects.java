package io.millrace.registry.state;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.state.StateBudget;
import io.millrace.registry.state.RegistryRecord.ConfigSet;
import io.millrace.registry.state.RegistryRecord.ModeSet;
import io.millrace.registry.state.RegistryRecord.VersionSet;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Refuses writes that would exceed the {@link TeamLimits} of a subject. Soft-deleted subjects count, because they stay in memory. */
record TeamSubjects(Supplier<ClusterImage> image, StateBudget budget) {
    private static final String REMEDY =
            "Delete unused subjects or versions with 'millrace schema delete SUBJECT --permanent'";

    /** @throws RegistryException if the changes exceed a limit */
    void check(RegistryState before, Changes changes) {
        RegistryState after = changes.state();
        if (after.heapBytes() <= before.heapBytes() && after.subjectCount() <= before.subjectCount()) {
            return;
        }
        changes.records().stream()
                .flatMap(record -> addedTo(record).stream())
                .distinct()
                .flatMap(subject -> TeamLimits.forTopic(image.get(), subject).stream())
                .distinct()
                .forEach(team -> {
                    checkCount(before, after, team);
                    checkMemory(before, after, team);
                });
    }

    private static Optional<String> addedTo(RegistryRecord record) {
        return switch (record) {
            case VersionSet set -> Optional.of(set.version().subject());
            case ConfigSet set -> Optional.of(set.subject());
            case ModeSet set -> Optional.of(set.subject());
            default -> Optional.empty();
        };
    }

    private static void checkCount(RegistryState before, RegistryState after, TeamLimits team) {
        if (!team.has(TeamLimits.SUBJECTS) || after.subjectCount() <= before.subjectCount()) {
            return;
        }
        long present = subjects(before, team).count();
        if (subjects(after, team).count() > Math.max(present, team.limit(TeamLimits.SUBJECTS))) {
            throw new RegistryException(
                    ErrorCode.NOT_PERMITTED, team.refusal(TeamLimits.SUBJECTS, "it has " + present, REMEDY));
        }
    }

    private void checkMemory(RegistryState before, RegistryState after, TeamLimits team) {
        long budgetBytes = budget.limitBytes();
        LongPredicate isAllowed =
                bytes -> team.allowsMemory(TeamLimits.SUBJECTS, bytes, after.heapBytes(), budgetBytes);
        if (isAllowed.test(after.heapBytes())) {
            return;
        }
        long present = bytes(before, team);
        long wanted = bytes(after, team);
        if (wanted > present && !isAllowed.test(wanted)) {
            String use = "it has " + 100 * present / budgetBytes + " % of the memory budget 'schemas'";
            throw new RegistryException(ErrorCode.NOT_PERMITTED, team.refusal(TeamLimits.MEMORY_PERCENT, use, REMEDY));
        }
    }

    private static Stream<Subject> subjects(RegistryState state, TeamLimits team) {
        return team.starts().flatMap(state::subjects);
    }

    private static long bytes(RegistryState state, TeamLimits team) {
        long ofSettings = Stream.of(state.settings().configs(), state.settings().modes())
                .flatMap(settings -> team.starts()
                        .flatMap(start -> settings.tailMap(start, true).keySet().stream()
                                .takeWhile(subject -> subject.startsWith(start))))
                .mapToLong(Settings::entryBytes)
                .sum();
        return ofSettings
                + subjects(state, team)
                        .mapToLong(subject -> bytes(state, subject))
                        .sum();
    }

    /** A schema that several subjects use counts for each. */
    static long bytes(RegistryState state, Subject subject) {
        return subject.heapBytes()
                + subject.oldestFirst(true)
                        .mapToLong(version -> state.schemaOf(version).heapBytes())
                        .sum();
    }
}
