package io.millrace.quorum.ratis.role;

import io.millrace.quorum.ratis.election.EarlyElection;
import io.millrace.quorum.ratis.peer.OlderCopies;
import io.millrace.quorum.ratis.peer.PeerPosition;
import io.millrace.quorum.ratis.peer.PositionVerdict;
import io.millrace.quorum.ratis.role.RoleEffect.BeginChange;
import io.millrace.quorum.ratis.role.RoleEffect.ChangeTimeouts;
import io.millrace.quorum.ratis.role.RoleEffect.DeleteObserverLog;
import io.millrace.quorum.ratis.role.RoleEffect.MarkAsLeft;
import io.millrace.quorum.ratis.role.RoleEffect.StartElection;
import io.millrace.quorum.ratis.role.RoleEffect.StartObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StartRatis;
import io.millrace.quorum.ratis.role.RoleEffect.StopBroker;
import io.millrace.quorum.ratis.role.RoleEffect.StopObserver;
import io.millrace.quorum.ratis.role.RoleEffect.StopRatis;
import io.millrace.quorum.ratis.role.RoleEvent.CandidateCalled;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeBegun;
import io.millrace.quorum.ratis.role.RoleEvent.ChangeEnded;
import io.millrace.quorum.ratis.role.RoleEvent.Checked;
import io.millrace.quorum.ratis.role.RoleEvent.Closed;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderAnnounced;
import io.millrace.quorum.ratis.role.RoleEvent.LeaderCalled;
import io.millrace.quorum.ratis.role.RoleEvent.Loaded;
import io.millrace.quorum.ratis.role.RoleEvent.RatisLogRead;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStarted;
import io.millrace.quorum.ratis.role.RoleEvent.RatisStopped;
import io.millrace.quorum.ratis.role.RoleEvent.ShutdownBegun;
import io.millrace.quorum.ratis.role.RoleStatus.Ratis;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import io.millrace.system.transcript.TranscriptLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * Drives the role and the guard against older copies of several brokers with lines of text, and describes their effects. The lines stand in for
 * Ratis. {@code README.txt} among the transcripts explains them.
 */
final class QuorumTranscript {
    private final Map<String, Broker> brokers = new TreeMap<>();
    private final List<String> output = new ArrayList<>();

    // the group as its leader has it
    private List<String> voters = List.of();
    private Optional<String> leader = Optional.empty();
    private long term;
    private long index = -1;

    /** What each broker has confirmed to a leader. */
    private final Map<String, PeerPosition> confirmed = new HashMap<>();

    private long nowNanos;

    private enum Server {
        STOPPED,
        RUNNING,
        ENDED
    }

    /** The files of a broker. Those of Ratis have the last configuration, and the confirmations in its log. */
    private record Disk(
            PeerPosition ratis,
            List<String> voters,
            Map<String, PeerPosition> confirmed,
            Optional<PeerPosition> leftAt,
            long observerIndex) {
        static final Disk EMPTY = new Disk(PeerPosition.NONE, List.of(), Map.of(), Optional.empty(), -1);

        Disk withLeftAt(Optional<PeerPosition> position) {
            return new Disk(ratis, voters, confirmed, position, observerIndex);
        }

        Disk withObserverIndex(long next) {
            return new Disk(ratis, voters, confirmed, leftAt, next);
        }
    }

    List<String> run(TranscriptLine line) {
        output.clear();
        nowNanos++;
        switch (line.command()) {
            case "group" -> voters = line.words("voters", voters);
            case "elect" -> {
                leader = Optional.of(line.argument());
                term++;
            }
            case "commit" -> {
                index += line.number("entries", 1);
                line.words("to", voters).forEach(name -> broker(name).replicate(index));
            }
            case "tick" -> brokers.values().stream().filter(each -> each.isUp).forEach(Broker::tick);
            default -> {
                for (String name : line.argument().split(",", -1)) {
                    broker(name).run(line);
                }
            }
        }
        return List.copyOf(output);
    }

    private Broker broker(String name) {
        return brokers.computeIfAbsent(name, Broker::new);
    }

    private final class Broker {
        private final String name;
        private Disk disk = Disk.EMPTY;
        private Disk snapshot = Disk.EMPTY;
        private RoleStateMachine machine;
        private OlderCopies olderCopies;

        private boolean isUp;
        private Server server = Server.STOPPED;
        private Optional<String> knownLeader = Optional.empty();
        private boolean hasCommitted;
        private boolean isObserving;
        private boolean observesLeader;
        private OptionalLong outsideGroupAtNanos = OptionalLong.empty();
        private boolean hasOutdatedTimeouts;
        private boolean isMember = true;
        private boolean isBusy;

        Broker(String name) {
            this.name = name;
            machine = newMachine();
            olderCopies = new OlderCopies(name);
        }

        private RoleStateMachine newMachine() {
            return new RoleStateMachine(new EarlyElection(name, peer -> !broker(peer).isUp, peer -> broker(peer).isUp));
        }

        void run(TranscriptLine line) {
            switch (line.command()) {
                case "start" -> start();
                case "kill" -> isUp = false;
                case "snapshot" -> snapshot = disk;
                case "restore" -> disk = snapshot;
                case "lose-observer-log" -> disk = disk.withObserverIndex(-1);
                case "set" -> {
                    hasOutdatedTimeouts = line.flag("outdated-timeouts", hasOutdatedTimeouts);
                    isMember = line.flag("member", isMember);
                    isBusy = line.flag("busy", isBusy);
                }
                case "change" -> change();
                case "append" -> replicate(line.number("index", index));
                case "vote" -> step(new CandidateCalled(observesLeader));
                case "announce" -> step(new LeaderAnnounced(status()));
                case "fetch" -> fetch(line);
                case "lose-leader" -> {
                    knownLeader = Optional.empty();
                    observesLeader = false;
                }
                case "ratis-ends" -> server = Server.ENDED;
                case "shut-down" -> step(new ShutdownBegun());
                case "close" -> step(new Closed());
                case "connect" -> line.words("to", List.of()).forEach(peer -> connect(broker(peer)));
                default -> throw line.unknownCommand();
            }
        }

        private void start() {
            machine = newMachine();
            olderCopies = new OlderCopies(name);
            isUp = true;
            server = Server.STOPPED;
            knownLeader = Optional.empty();
            hasCommitted = false;
            stopObserver();
            step(new Loaded(disk.ratis.index() >= 0, disk.leftAt, disk.observerIndex));
        }

        /** The leader sends its entries up to an index. */
        void replicate(long lastIndex) {
            if (server == Server.STOPPED) {
                step(new LeaderCalled());
            }
            if (server == Server.RUNNING) {
                var position = new PeerPosition(term, lastIndex);
                disk = new Disk(position, voters, Map.copyOf(confirmed), disk.leftAt, disk.observerIndex);
                confirmed.put(name, position);
                knownLeader = leader;
                hasCommitted = true;
            }
        }

        private void fetch(TranscriptLine line) {
            disk = disk.withObserverIndex(line.number("index", index));
            observesLeader = true;
            outsideGroupAtNanos = line.flag("outside", !voters.contains(name))
                    ? OptionalLong.of(nowNanos - line.number("lines-ago", 0))
                    : OptionalLong.empty();
        }

        private PeerPosition position() {
            return server == Server.STOPPED ? machine.stoppedPosition() : disk.ratis;
        }

        private void connect(Broker other) {
            PeerPosition known = other.knownLeader.isPresent()
                    ? other.disk.confirmed.getOrDefault(name, PeerPosition.NONE)
                    : PeerPosition.NONE;
            PositionVerdict verdict = other.olderCopies.judge(
                    name,
                    position(),
                    known.max(other.machine.loggedPosition(name, other.disk.ratis.term())),
                    new OlderCopies.Quorum(
                            other.position(), other.knownLeader.isPresent(), Set.copyOf(other.disk.voters)));
            output.add(other.name + ": " + verdict + " " + name + " at entry "
                    + position().index());
            if (verdict == PositionVerdict.REJECT) {
                output.add(name + ": " + olderCopies.rejected(hasCommitted, view().isLedBy(name)));
            }
        }

        void tick() {
            step(new Checked(status()));
        }

        private void change() {
            step(new ChangeBegun(status()));
            step(new ChangeEnded());
        }

        private QuorumView view() {
            List<QuorumMember> members = disk.voters.stream()
                    .map(voter -> new QuorumMember(voter, ""))
                    .toList();
            return new QuorumView(knownLeader, disk.ratis.term(), members, false);
        }

        private RoleStatus status() {
            boolean isVoter = disk.voters.contains(name);
            Ratis ratis = switch (server) {
                case STOPPED -> new Ratis.Stopped();
                case RUNNING ->
                    new Ratis.Running(isVoter, knownLeader.isPresent(), disk.ratis.index(), hasOutdatedTimeouts);
                case ENDED -> new Ratis.Ended(isVoter, isMember);
            };
            var observer = new RoleStatus.Observer(isObserving, disk.observerIndex, outsideGroupAtNanos);
            return new RoleStatus(ratis, observer, view());
        }

        private void step(RoleEvent event) {
            machine.step(event).forEach(this::execute);
        }

        private void say(String text) {
            output.add(name + ": " + text);
        }

        private void execute(RoleEffect effect) {
            switch (effect) {
                case BeginChange _ -> {
                    if (isBusy) {
                        say("a change waits for its thread");
                    } else {
                        int lines = output.size();
                        change();
                        if (output.size() == lines) {
                            say("a change does nothing");
                        }
                    }
                }
                case StartRatis _ -> {
                    say("start Ratis");
                    disk = disk.withLeftAt(Optional.empty());
                    server = Server.RUNNING;
                    step(new RatisLogRead(disk.confirmed));
                    step(new RatisStarted(nowNanos));
                }
                case StopRatis _ -> stopRatis();
                case ChangeTimeouts _ -> {
                    say("restart Ratis with other timeouts");
                    hasOutdatedTimeouts = false;
                }
                case MarkAsLeft _ -> {
                    say("record that it has left at entry "
                            + machine.stoppedPosition().index());
                    disk = disk.withLeftAt(Optional.of(machine.stoppedPosition()));
                }
                case StartObserver _ -> {
                    say("start the observer");
                    isObserving = true;
                }
                case StopObserver _ -> {
                    say("stop the observer");
                    stopObserver();
                }
                case DeleteObserverLog _ -> {
                    say("delete the observer's log");
                    disk = disk.withObserverIndex(-1);
                }
                case StartElection(String stoppedLeader) -> say("start an election to replace " + stoppedLeader);
                case StopBroker _ -> {
                    say("stop the broker");
                    isUp = false;
                }
            }
        }

        private void stopRatis() {
            if (server != Server.STOPPED) {
                say("stop Ratis");
                server = Server.STOPPED;
                knownLeader = Optional.empty();
                step(new RatisStopped(disk.ratis));
            }
        }

        private void stopObserver() {
            isObserving = false;
            observesLeader = false;
            outsideGroupAtNanos = OptionalLong.empty();
        }
    }
}
