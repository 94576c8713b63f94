package io.millrace.quorum.ratis;

import io.millrace.metadata.controller.QuorumState;
import io.millrace.quorum.ratis.state.QuorumMember;
import io.millrace.quorum.ratis.state.QuorumView;
import io.millrace.quorum.ratis.state.VoterPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members of the metadata quorum as this broker knows them. Can change them from any broker. Thread-safe. */
public final class QuorumMembership {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumMembership.class);

    private final QuorumPeer node;
    private final RatisSettings settings;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong lastCall = new AtomicLong();

    QuorumMembership(QuorumPeer node, RatisSettings settings) {
        this.node = node;
        this.settings = settings;
    }

    /** The voters. Empty before this broker has heard of the group. */
    public List<QuorumMember> members() {
        return node.view().members();
    }

    /** Whether a change of the members is not committed yet. {@link #members()} shows its result already, but the earlier voters must agree. */
    public boolean isChanging() {
        return node.view().changing();
    }

    /** False if one voter decides alone, and no change is under way. */
    public boolean mayHaveSeveralVoters() {
        QuorumView view = node.view();
        return view.changing() || view.members().size() != 1;
    }

    /** Sets the current address of a peer. The Raft configuration keeps the old one, because Ratis ignores changes of addresses. */
    public void updateAddress(String peer, String address) {
        node.updateAddress(peer, address);
    }

    /**
     * The {@link System#nanoTime} since which connections to a peer are refused, which means that its process has ended. Always known on the
     * leader, which connects to all brokers that are not in contact with it.
     */
    public OptionalLong refusedSince(String peer) {
        return node.refusedSince(peer);
    }

    /** Whether this broker is connected to a voter, or an observer fetches from it. If not, the leader tries to connect. */
    public boolean isConnected(String peer) {
        return node.isConnected(peer);
    }

    /** Whether an observer fetches from this broker, which leads but cannot connect to it. A voter in that state loses the leader instead. */
    public boolean isUnreachableObserver(String peer) {
        return node.isUnreachableObserver(peer);
    }

    /** Peer id of the leader, if this broker knows one. */
    public Optional<String> leader() {
        return node.role().leader();
    }

    /** State of the quorum. Only the leader knows the positions of other members. */
    public QuorumState quorum() {
        return node.quorum();
    }

    /** The term in which this broker is the leader. Empty if it is not, or has not applied all earlier commits yet. */
    public OptionalLong leaderTerm() {
        return node.leaderTerm();
    }

    /** Whether this broker is the leader, and has applied all earlier commits. */
    public boolean isLeader() {
        return node.isLeader();
    }

    /**
     * Replaces the members. The future completes when the change is committed. It fails if a new voter does not catch up, if another change is in
     * progress, or if this broker does not know the current members.
     */
    public CompletableFuture<Void> change(List<QuorumMember> to) {
        return change(members(), to);
    }

    private CompletableFuture<Void> change(List<QuorumMember> from, List<QuorumMember> to) {
        LOG.info("Changing the metadata quorum from {} to {}", describe(from), describe(to));
        return node.sendToLeader(LeaderRequest.setConfiguration(
                settings.timing().catchUp().multipliedBy(2), leader -> request(leader, from, to)));
    }

    private static List<String> describe(List<QuorumMember> members) {
        return members.stream().map(QuorumMember::address).toList();
    }

    private SetConfigurationRequest request(RaftPeerId leader, List<QuorumMember> from, List<QuorumMember> to) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(raftPeers(from))
                .setServersInNewConf(raftPeers(to))
                .build();
        return new SetConfigurationRequest(client, leader, node.groupId(), lastCall.incrementAndGet(), arguments);
    }

    private static List<RaftPeer> raftPeers(List<QuorumMember> members) {
        return members.stream().map(QuorumMembership::raftPeer).toList();
    }

    static RaftPeer raftPeer(QuorumMember member) {
        return RaftPeer.newBuilder()
                .setId(member.peer())
                .setAddress(member.address())
                .setStartupRole(RaftPeerRole.FOLLOWER)
                .build();
    }

    /** Makes a voter the leader. The future completes when it is. */
    public CompletableFuture<Void> transferLeadership(String peer) {
        Duration timeout = settings.timing().electionMax().multipliedBy(3);
        return node.sendToLeader(LeaderRequest.transferLeadership(
                timeout.plus(settings.timing().call()),
                leader -> new TransferLeadershipRequest(
                        client,
                        leader,
                        node.groupId(),
                        lastCall.incrementAndGet(),
                        RaftPeerId.valueOf(peer),
                        timeout.toMillis())));
    }

    /**
     * Makes one change that {@link VoterPlan} has chosen. Fails without effect if the members have changed in between. If the change removes the
     * leader as a voter, this only transfers leadership, and the new leader makes the change.
     */
    public CompletableFuture<Void> step(List<QuorumMember> from, List<QuorumMember> to) {
        if (leader().isEmpty() || to.stream().anyMatch(this::isLeader)) {
            return change(from, to);
        }
        return transferLeadership(to.stream()
                .filter(member -> isConnected(member.peer()))
                .findFirst()
                .orElse(to.getFirst())
                .peer());
    }

    private boolean isLeader(QuorumMember member) {
        return leader().filter(member.peer()::equals).isPresent();
    }
}
