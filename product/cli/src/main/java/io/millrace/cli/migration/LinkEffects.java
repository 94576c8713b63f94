package io.millrace.cli.migration;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.PairRole;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tells what a new link does to the topics that this cluster has. */
final class LinkEffects {
    private final Primary own;
    private final Primary primary;
    private final Predicate<String> selection;

    /** Those of the topics in the present link. */
    private final Map<String, StandbyStatus.Topic> rows;

    private final Set<String> idsToHold;

    /**
     * @param own this cluster, with its role towards the primary
     * @param primary with its role towards this cluster
     * @param status of this cluster
     * @param selection that of the new link
     */
    LinkEffects(Primary own, Primary primary, StandbyStatus status, Predicate<String> selection) {
        this.own = own;
        this.primary = primary;
        this.selection = selection;
        this.rows = Maps.uniqueIndex(status.topics(), StandbyStatus.Topic::name);
        this.idsToHold = Set.copyOf(own.topicIdsToHold(primary, selection));
    }

    /** Returns the ids of the topics that the command has to make read-only. */
    List<String> idsToHold() {
        return List.copyOf(idsToHold);
    }

    /** Returns the read-only topics that take records again. */
    Stream<String> released() {
        return names().filter(name -> isHeld(name) && !isRewound(name));
    }

    /** Returns the writable topics that have only their names in common with topics that the link asks for. */
    Stream<String> namesakes() {
        return names().filter(name -> isWritable(name)
                && selection.test(name)
                && primary.topics().containsKey(name)
                && !own.sharesHistory(name, primary));
    }

    /** Returns the topics that stay writable because the primary lacks them, although the link does not leave them out. */
    Stream<String> ownTopicsInPatterns() {
        return names().filter(name ->
                isWritable(name) && selection.test(name) && !primary.topics().containsKey(name));
    }

    private Stream<String> names() {
        return own.topics().keySet().stream();
    }

    /** Whether a rewind applies to a topic, so that it loses the records that only this cluster has. */
    boolean isRewound(String name) {
        boolean sharesHistory = own.sharesHistory(name, primary);
        return isHeld(name)
                ? selection.test(name) || sharesHistory
                : isWritable(name) && selection.test(name) && sharesHistory;
    }

    private boolean isWritable(String name) {
        return !rows.containsKey(name) && !isHeld(name);
    }

    /** Whether a topic is read-only after the command, and is no copy yet. */
    private boolean isHeld(String name) {
        StandbyStatus.Topic row = rows.get(name);
        return row == null
                ? idsToHold.contains(
                        Objects.requireNonNull(own.topics().get(name)).id())
                : own.is(PairRole.Kind.DEPOSED) || awaitsRewind(row);
    }

    /** A topic is still read-only if the link has only just begun, and has not compared it yet. */
    private static boolean awaitsRewind(StandbyStatus.Topic row) {
        return row.state().equals(StandbyStatus.READ_ONLY)
                || (row.state().equals(StandbyStatus.STOPPED) && row.problem().contains(StandbyStatus.REWIND_OPTION));
    }
}
