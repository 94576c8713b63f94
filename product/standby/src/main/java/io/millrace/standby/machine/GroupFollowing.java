package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Gives each group exactly the primary's offsets in the copies, unless the link leaves the group out. */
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
        return readOwn(CopyQueries.marked(at.image(), CopyMark::isCopy), groups -> then.apply(ofLink(at, groups)));
    }

    private static List<GroupProgress> ofLink(Situation at, List<GroupProgress> groups) {
        return groups.stream()
                .filter(group -> !at.link.isOwnGroup(group.name()))
                .toList();
    }

    /**
     * @param ends those of the cut, for the partitions that this cluster has copied so far
     * @param stopped the cut's partitions whose copy has stopped. Their offsets are never moved, but are deleted if the primary lacks them
     */
    static Step copy(
            Situation at,
            ClusterCut cut,
            Map<TopicPartition, Long> ends,
            Set<TopicPartition> stopped,
            Supplier<Step> then) {
        return readOwn(at, present -> {
            List<GroupEdit> edits = edits(at, present, ofLink(at, cut.groups()), ends, stopped);
            Supplier<Step> apply = () -> edit(edits, refused -> {
                at.found.groupsBehind = refused;
                // Members keep offsets from being deleted. The primary may be lost before they stop.
                List<GroupEdit> resets = edits.stream()
                        .filter(edit -> refused.contains(edit.set().name())
                                && !edit.deleted().isEmpty())
                        .map(GroupEdit::resettingDeleted)
                        .toList();
                return edit(resets, _ -> then.get());
            });
            return needsCount(at, present, edits)
                    ? PeerContact.raiseCount(at, count -> PeerContact.requireHistory(at, count, apply))
                    : apply.get();
        });
    }

    /**
     * Whether an edit adds an offset, removes one, or moves one back. A primary from older disks that lack such a change must not undo it here,
     * because the group could then skip records. Disks that lack only progress make a group repeat records. A group that refuses its edit has
     * been counted at the first attempt.
     */
    private static boolean needsCount(Situation at, List<GroupProgress> present, List<GroupEdit> edits) {
        Map<GroupProgress, GroupProgress> own = Maps.uniqueIndex(present, GroupFollowing::emptied);
        return edits.stream()
                .filter(edit -> !at.found.groupsBehind.contains(edit.set().name()))
                .anyMatch(edit -> !edit.onlyAdvances(own.getOrDefault(emptied(edit.set()), emptied(edit.set()))));
    }

    /**
     * Starts the primary's groups at the beginning of the copies in which they have no offset here. A forced promotion keeps the records that have
     * arrived since the saved cut, and a group without an offset could skip them. The real offsets wait for a cut, because they may belong to its
     * transactions.
     *
     * @param then gets these groups with the positions that they have here
     */
    static Step start(Situation at, Primary primary, Function<List<GroupProgress>, Step> then) {
        Set<TopicPartition> copied =
                Set.copyOf(CopyQueries.partitions(CopyQueries.marked(at.image(), CopyMark::isCopy).stream()
                        .filter(topic -> CopyQueries.isCopyOf(at.image(), topic.name(), primary))
                        .toList()));
        return new Step.ReadGroups(Step.Side.OTHER, groups -> {
            List<GroupProgress> readers = ofLink(at, groups).stream()
                    .map(group -> group.only(copied::contains))
                    .filter(group -> !group.positions().isEmpty())
                    .toList();
            return readers.isEmpty()
                    ? then.apply(List.of())
                    : readOwn(at, present -> start(at, readers, present, then));
        });
    }

    /** Leaves alone the offsets that a group has, as in a former primary, and a group of the other type. The cut replaces both. */
    private static Step start(
            Situation at,
            List<GroupProgress> readers,
            List<GroupProgress> present,
            Function<List<GroupProgress>, Step> then) {
        Map<String, GroupProgress> own = new HashMap<>();
        present.forEach(group -> own.put(group.name(), group));
        List<GroupProgress> known = new ArrayList<>();
        List<GroupProgress> missing = new ArrayList<>();
        for (GroupProgress reader : readers) {
            GroupProgress group = own.getOrDefault(reader.name(), emptied(reader));
            if (group.isShare() == reader.isShare()) {
                known.add(group.only(reader.positions()::containsKey));
                missing.add(reader.only(partition -> !group.positions().containsKey(partition)));
            }
        }
        List<TopicPartition> partitions = missing.stream()
                .flatMap(group -> group.positions().keySet().stream())
                .distinct()
                .toList();
        return at.offsets(Step.Side.OTHER, Step.Bound.START, partitions, starts -> {
            List<GroupProgress> added = missing.stream()
                    .map(group -> group.within(starts))
                    .filter(group -> !group.positions().isEmpty())
                    .toList();
            List<GroupEdit> edits =
                    added.stream().map(group -> new GroupEdit(Set.of(), group)).toList();
            known.addAll(added);
            Supplier<Step> apply = () -> edit(edits, _ -> then.apply(known));
            // A primary that has lost metadata still sends records, so its new groups are started too.
            return needsCount(at, present, edits) ? PeerContact.raiseCount(at, _ -> apply.get()) : apply.get();
        });
    }

    /** Deletions come first, because the primary may have given a name to a group of the other type. */
    private static List<GroupEdit> edits(
            Situation at,
            List<GroupProgress> present,
            List<GroupProgress> wanted,
            Map<TopicPartition, Long> ends,
            Set<TopicPartition> stopped) {
        Map<GroupProgress, GroupProgress> ofPrimary = Maps.uniqueIndex(wanted, GroupFollowing::emptied);
        Map<GroupProgress, GroupProgress> own = Maps.uniqueIndex(present, GroupFollowing::emptied);
        return Stream.concat(
                        own.keySet().stream()
                                .filter(group -> !ofPrimary.containsKey(group)
                                        && at.link.ownGroups().isPresent()),
                        ofPrimary.keySet().stream())
                .flatMap(group -> {
                    GroupProgress source = ofPrimary.getOrDefault(group, group);
                    Set<TopicPartition> partitions = Sets.union(
                            ends.keySet(),
                            Sets.difference(stopped, source.positions().keySet()));
                    return GroupEdit.between(own.getOrDefault(group, group), source.within(ends), partitions).stream();
                })
                .toList();
    }

    private static GroupProgress emptied(GroupProgress group) {
        return new GroupProgress(group.name(), group.isShare(), Map.of());
    }

    static Step edit(List<GroupEdit> edits, Function<List<String>, Step> then) {
        return edits.isEmpty() ? then.apply(List.of()) : new Step.EditGroups(edits, then);
    }

    /**
     * Ends what the readers of this cluster have left in the groups of the link. A member has a position that it could not commit, so it joins
     * again, and then starts at the primary's offset. A group without offsets goes on, because a restart at the end of the log would skip
     * records. An empty group would keep a group of the other type from its name.
     *
     * <p>This takes no cut, because an offline partition would then hold up a promotion to which the primary has handed over.
     */
    static Step resetReaders(Situation at, Supplier<Step> then) {
        return new Step.ReadGroups(Step.Side.OWN, all -> {
            List<GroupProgress> groups = ofLink(at, all);
            Predicate<String> isCopy =
                    topic -> StandbyMarks.of(at.image(), topic).isCopy();
            return new Step.RemoveMembers(
                    names(groups, group -> group.hasOffsetIn(isCopy)),
                    () -> new Step.DeleteUnusedGroups(
                            names(groups, group -> group.positions().isEmpty()), then));
        });
    }

    private static List<String> names(List<GroupProgress> groups, Predicate<GroupProgress> isChosen) {
        return groups.stream().filter(isChosen).map(GroupProgress::name).toList();
    }

    static Step renew(Situation at, Supplier<Step> then) {
        return readOwn(at, groups -> new Step.RenewGroups(groups, then));
    }
}
