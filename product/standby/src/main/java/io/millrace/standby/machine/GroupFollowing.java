package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.state.StateChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives the groups of the primary exactly its offsets, whatever has happened to them in this cluster. A group that the primary has never had
 * belongs to the readers of this cluster, and keeps its offsets.
 */
final class GroupFollowing {
    private GroupFollowing() {}

    /** Reads the groups of this cluster, with their positions in some topics. */
    static Step readOwn(List<TopicImage> topics, Function<List<GroupProgress>, Step> then) {
        return topics.isEmpty()
                ? then.apply(List.of())
                : new Step.TakeCut(
                        Step.Side.OWN,
                        topics.stream().map(topic -> topic.id().toString()).toList(),
                        cut -> then.apply(cut.groups()));
    }

    private static Step readOwn(Situation at, Function<List<GroupProgress>, Step> then) {
        return readOwn(CopyQueries.marked(at.image(), CopyMark::isCopy), groups -> then.apply(withoutSavedCut(groups)));
    }

    private static List<GroupProgress> withoutSavedCut(List<GroupProgress> groups) {
        return groups.stream()
                .filter(group -> !group.name().equals(SavedCut.GROUP))
                .toList();
    }

    /** @param ends those of the cut, for the partitions that this cluster has copied so far */
    static Step copy(Situation at, ClusterCut cut, Map<TopicPartition, Long> ends, Supplier<Step> then) {
        List<GroupProgress> wanted = withoutSavedCut(cut.groups());
        return claim(
                at,
                wanted,
                () -> readOwn(at, present -> {
                    List<GroupEdit> edits = edits(at, present, wanted, ends);
                    Set<String> inUse = Stream.concat(present.stream(), wanted.stream())
                            .map(GroupProgress::name)
                            .collect(Collectors.toSet());
                    List<StateChange<?, ?>> gone = at.newerState().keys(StateParts.COPIED_GROUPS).stream()
                            .filter(name -> !inUse.contains(name))
                            .sorted()
                            .<StateChange<?, ?>>map(StateParts.COPIED_GROUPS::remove)
                            .toList();
                    return edit(edits, refused -> {
                        at.found.groupsBehind = refused;
                        return at.storeNewer(gone, then);
                    });
                }));
    }

    /**
     * Starts the primary's groups at the beginning of the partitions in which they have no offset here. A forced promotion keeps the records that have arrived
     * there, and a group without an offset could skip them. The real offsets wait for the cut, because they may belong to its transactions.
     *
     * @param then gets the groups of these partitions, each at the beginning
     */
    static Step start(
            Situation at, ClusterCut cut, Set<TopicPartition> partitions, Function<List<GroupProgress>, Step> then) {
        List<GroupProgress> readers = withoutSavedCut(cut.groups()).stream()
                .filter(group -> !Collections.disjoint(group.positions().keySet(), partitions))
                .toList();
        return readers.isEmpty()
                ? then.apply(List.of())
                : at.offsets(
                        Step.Side.OTHER,
                        Step.Bound.START,
                        List.copyOf(partitions),
                        starts -> claim(
                                at,
                                readers,
                                () -> readOwn(
                                        at,
                                        present -> edit(
                                                additions(present, readers, starts),
                                                _ -> then.apply(readers.stream()
                                                        .map(group -> group.within(starts))
                                                        .toList())))));
    }

    /** Leaves alone the offsets that a group has, as in a former primary, and a group of the other type. The cut replaces both. */
    private static List<GroupEdit> additions(
            List<GroupProgress> present, List<GroupProgress> readers, Map<TopicPartition, Long> starts) {
        Map<String, GroupProgress> own = new HashMap<>();
        present.forEach(group -> own.put(group.name(), group));
        List<GroupEdit> edits = new ArrayList<>();
        for (GroupProgress reader : readers) {
            GroupProgress group = own.getOrDefault(reader.name(), emptied(reader));
            if (group.isShare() == reader.isShare()) {
                GroupProgress missing = reader.within(
                        Maps.filterKeys(starts, partition -> !group.positions().containsKey(partition)));
                GroupEdit.between(group, missing, Set.of()).ifPresent(edits::add);
            }
        }
        return edits;
    }

    /** Deletions come first, because the primary may have given a name to a group of the other type. */
    private static List<GroupEdit> edits(
            Situation at, List<GroupProgress> present, List<GroupProgress> wanted, Map<TopicPartition, Long> ends) {
        Map<GroupProgress, GroupProgress> ofPrimary = Maps.uniqueIndex(wanted, GroupFollowing::emptied);
        Map<GroupProgress, GroupProgress> own = Maps.uniqueIndex(present, GroupFollowing::emptied);
        return Stream.concat(
                        own.keySet().stream()
                                .filter(group -> !ofPrimary.containsKey(group)
                                        && at.newerState().has(StateParts.COPIED_GROUPS, group.name())),
                        ofPrimary.keySet().stream())
                .flatMap(group -> GroupEdit.between(
                        own.getOrDefault(group, group),
                        ofPrimary.getOrDefault(group, group).within(ends),
                        ends.keySet())
                        .stream())
                .toList();
    }

    private static GroupProgress emptied(GroupProgress group) {
        return new GroupProgress(group.name(), group.isShare(), Map.of());
    }

    static Step edit(List<GroupEdit> edits, Function<List<String>, Step> then) {
        return edits.isEmpty() ? then.apply(List.of()) : new Step.EditGroups(edits, then);
    }

    /** Notes that these groups belong to the primary. */
    static Step claim(Situation at, List<GroupProgress> groups, Supplier<Step> then) {
        return at.storeNewer(
                withoutSavedCut(groups).stream()
                        .<StateChange<?, ?>>map(group -> StateParts.COPIED_GROUPS.set(group.name(), true))
                        .toList(),
                then);
    }

    /** The copied groups have no members here. Feature level 11 does not know which they are. */
    static Step renew(Situation at, Supplier<Step> then) {
        return readOwn(
                at,
                groups -> new Step.RenewGroups(
                        groups.stream()
                                .filter(group -> !StandbyMarks.storesRoles(at.image())
                                        || at.newerState().has(StateParts.COPIED_GROUPS, group.name()))
                                .toList(),
                        then));
    }
}
