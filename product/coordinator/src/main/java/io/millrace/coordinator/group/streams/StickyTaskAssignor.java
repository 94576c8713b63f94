package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsTask;
import io.millrace.coordinator.group.record.StreamsTasks;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Spreads tasks evenly over the members, and moves as few as possible. A task that has to move prefers a process with
 * its standby, and then the member that reports the newest state of it. First the tasks with state are spread,
 * then the others, then standby tasks.
 */
final class StickyTaskAssignor {
    static final String NAME = "sticky";

    private final List<Load> members = new ArrayList<>();
    private final Map<StreamsTask, Load> previousActive = new HashMap<>();
    private final Map<StreamsTask, List<Load>> previousStandby = new HashMap<>();
    private final Map<StreamsTask, List<Load>> holders = new HashMap<>();
    private final List<String> tags;

    /**
     * @param previous the last target assignments by member ID
     * @param tags client tags whose values should differ between the members that have a task
     */
    StickyTaskAssignor(Collection<StreamsMember> members, Map<String, StreamsTasks> previous, List<String> tags) {
        this.tags = tags;
        members.stream().sorted(Comparator.comparing(StreamsMember::memberId)).forEach(member -> {
            Load load = new Load(member);
            this.members.add(load);
            StreamsTasks tasks = previous.getOrDefault(member.memberId(), StreamsTasks.NONE);
            tasks.active().forEach(task -> previousActive.put(task, load));
            tasks.standby()
                    .forEach(task -> previousStandby
                            .computeIfAbsent(task, _ -> new ArrayList<>())
                            .add(load));
        });
    }

    /** The tasks that a member gets. */
    private static final class Load {
        private final StreamsMember member;
        private final Set<StreamsTask> active = new HashSet<>();
        private final Set<StreamsTask> standby = new HashSet<>();

        Load(StreamsMember member) {
            this.member = member;
        }

        /** The changelog offset of the member's state of the task; -1 if it has reported none. */
        long offset(StreamsTask task) {
            return member.taskOffsets().offsets().getOrDefault(task, -1L);
        }

        boolean isOnProcessOf(Load other) {
            return member.metadata().processId().equals(other.member.metadata().processId());
        }
    }

    /**
     * Returns the tasks of each member, by member ID. There must be at least one.
     *
     * @param stateful tasks with state, which can have standby tasks
     * @param standbys number of standby tasks for each of them; fewer if there are not enough processes
     */
    Map<String, StreamsTasks> assign(Set<StreamsTask> stateful, Set<StreamsTask> stateless, int standbys) {
        Set<StreamsTask> sortedStateful = new TreeSet<>(stateful);
        assignActive(sortedStateful);
        assignActive(new TreeSet<>(stateless));
        assignStandbys(sortedStateful, standbys);
        Map<String, StreamsTasks> assignments = new TreeMap<>();
        members.forEach(
                load -> assignments.put(load.member.memberId(), new StreamsTasks(load.active, load.standby, Set.of())));
        return assignments;
    }

    private void assignActive(Set<StreamsTask> tasks) {
        int total = holders.size() + tasks.size();
        int share = total / members.size();
        // So many members get one more than the others.
        int larger = total % members.size()
                - (int) members.stream()
                        .filter(load -> load.active.size() > share)
                        .count();
        List<StreamsTask> moved = new ArrayList<>();
        for (StreamsTask task : tasks) {
            Load previous = previousActive.get(task);
            if (previous != null && hasRoom(previous, share, larger)) {
                larger -= previous.active.size() == share ? 1 : 0;
                addActive(task, previous);
            } else {
                moved.add(task);
            }
        }
        for (StreamsTask task : moved) {
            int left = larger;
            Load next = nextActive(task, load -> hasRoom(load, share, left));
            larger -= next.active.size() == share ? 1 : 0;
            addActive(task, next);
        }
    }

    private static boolean hasRoom(Load load, int share, int larger) {
        return load.active.size() < share || (load.active.size() == share && larger > 0);
    }

    private Load nextActive(StreamsTask task, Predicate<Load> hasRoom) {
        List<Load> standbys = previousStandby.getOrDefault(task, List.of());
        return members.stream()
                .filter(hasRoom)
                .min(Comparator.<Load, Boolean>comparing(
                                load -> standbys.stream().noneMatch(load::isOnProcessOf))
                        .thenComparing(load -> load.offset(task), Comparator.reverseOrder())
                        .thenComparingInt(load -> load.active.size()))
                .orElseThrow();
    }

    private void addActive(StreamsTask task, Load load) {
        load.active.add(task);
        holders.computeIfAbsent(task, _ -> new ArrayList<>()).add(load);
    }

    private void assignStandbys(Set<StreamsTask> tasks, int standbys) {
        int share = Math.ceilDiv(tasks.size() * standbys, members.size());
        for (int replica = 0; replica < standbys; replica++) {
            for (StreamsTask task : tasks) {
                Load next = nextStandby(task, share);
                if (next != null) {
                    next.standby.add(task);
                    holders.computeIfAbsent(task, _ -> new ArrayList<>()).add(next);
                }
            }
        }
    }

    /** Null if each process has the task already. */
    private @Nullable Load nextStandby(StreamsTask task, int share) {
        List<Load> having = holders.getOrDefault(task, List.of());
        List<Load> previous = previousStandby.getOrDefault(task, List.of());
        Load previousOwner = previousActive.get(task);
        return members.stream()
                .filter(load -> having.stream().noneMatch(load::isOnProcessOf))
                .min(Comparator.<Load>comparingLong(load -> sharedTags(load, having))
                        .thenComparing(load -> load.standby.size() >= share)
                        .thenComparing(load -> !previous.contains(load) && load != previousOwner)
                        .thenComparingInt(load -> load.standby.size()))
                .orElse(null);
    }

    /** How often the member has the same value of a tag as another member with the task. */
    private long sharedTags(Load load, List<Load> having) {
        Map<String, String> own = load.member.metadata().clientTags();
        return having.stream()
                .map(other -> other.member.metadata().clientTags())
                .mapToLong(other -> tags.stream()
                        .filter(tag -> own.containsKey(tag) && Objects.equals(own.get(tag), other.get(tag)))
                        .count())
                .sum();
    }
}
