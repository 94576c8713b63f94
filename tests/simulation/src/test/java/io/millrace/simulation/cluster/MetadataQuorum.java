package io.millrace.simulation.cluster;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult.Refused;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.simulation.runtime.SimulatedNetwork;
import io.millrace.simulation.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/**
 * A model of the metadata quorum instead of Raft: one log, which grows only while the leader reaches a majority. Each command is in the log
 * at most once. Followers apply entries later, in order. The leader, which is the controller, may change at any time.
 */
public final class MetadataQuorum {
    /** For commands that are valid in any term. */
    static final long ANY_TERM = -1;

    private static final int NO_LEADER = -1;
    private static final long CHECK_NANOS = 500 * Timeline.MILLIS;

    private final Timeline timeline;
    private final SimulatedNetwork network;
    private final int size;
    private final MetadataTracer tracer;
    private final TreeMap<Integer, SimulatedMetadataLog> members = new TreeMap<>();
    private final List<Entry> entries = new ArrayList<>();
    private ClusterImage latest = ClusterImage.EMPTY;
    private int leader = NO_LEADER;
    private long term;

    /** A command in the log, with its result. */
    record Entry(Submission submission, Applied applied) {}

    /** A command that a broker may send several times. */
    static final class Submission {
        private final MetadataCommand command;
        private final long term;
        private boolean appended;

        /** @param term the only term in which the command has an effect, or ANY_TERM */
        Submission(MetadataCommand command, long term) {
            this.command = command;
            this.term = term;
        }
    }

    /** @param size number of members, running or not */
    MetadataQuorum(Timeline timeline, SimulatedNetwork network, int size, MetadataTracer tracer) {
        this.timeline = timeline;
        this.network = network;
        this.size = size;
        this.tracer = tracer;
        checkLeader();
    }

    /** Appends a command of the simulation itself, which needs neither a leader nor the network. */
    public void append(MetadataCommand command) {
        append(new Submission(command, ANY_TERM));
    }

    void join(SimulatedMetadataLog member) {
        members.put(member.host(), member);
    }

    void leave(SimulatedMetadataLog member) {
        members.remove(member.host(), member);
        if (member.host() == leader) {
            leader = NO_LEADER;
        }
    }

    /** Host of the leader, or -1. */
    public int leader() {
        return leader;
    }

    /** The image after the last entry. */
    public ClusterImage latest() {
        return latest;
    }

    List<Entry> entries() {
        return entries;
    }

    /** Receives a command at this host, which ignores it unless it is the leader. */
    void receive(int host, Submission submission) {
        if (host == leader && hasMajority(host)) {
            timeline.after(
                    timeline.mostlyBetween(200 * Timeline.MICROS, 3 * Timeline.MILLIS),
                    () -> appendIfLeader(host, submission));
        }
    }

    private void appendIfLeader(int host, Submission submission) {
        if (!submission.appended && host == leader && hasMajority(host)) {
            append(submission);
        }
    }

    private void append(Submission submission) {
        submission.appended = true;
        Applied applied = submission.term == ANY_TERM || submission.term == term
                ? CommandProcessor.apply(latest, submission.command)
                : new Applied(latest, new Refused(Errors.NOT_CONTROLLER, "of term " + submission.term));
        latest = applied.image();
        entries.add(new Entry(submission, applied));
        tracer.trace(submission.command, applied);
        members.values().forEach(SimulatedMetadataLog::onNewEntries);
    }

    private boolean hasMajority(int host) {
        long reachable = members.keySet().stream()
                .filter(this::isRunning)
                .filter(other -> other == host || network.connects(host, other))
                .count();
        return isRunning(host) && reachable > size / 2;
    }

    private boolean isRunning(int host) {
        SimulatedMetadataLog member = members.get(host);
        return member != null && !member.isPaused();
    }

    private void checkLeader() {
        if (!hasMajority(leader)) {
            changeLeader();
        }
        timeline.after(timeline.between(CHECK_NANOS / 2, CHECK_NANOS * 2), this::checkLeader);
    }

    /** Elects another leader, if one reaches a majority. The old one notices it later. */
    public void changeLeader() {
        List<Integer> candidates = members.keySet().stream()
                .filter(host -> host != leader && hasMajority(host))
                .toList();
        SimulatedMetadataLog old = members.get(leader);
        if (old != null) {
            timeline.after(
                    timeline.between(0, 3 * Timeline.SECONDS),
                    () -> old.onElection(old.host() == leader ? term : ANY_TERM));
        }
        leader = candidates.isEmpty()
                ? NO_LEADER
                : candidates.get(timeline.random().nextInt(candidates.size()));
        term++;
        SimulatedMetadataLog next = members.get(leader);
        if (next != null) {
            next.onElection(term);
        }
    }
}
