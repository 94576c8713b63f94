package io.millrace.coordinator.group.state;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The members of a classic group, with indexes and counts, so that the cost of one member's request does not grow with
 * the group. Immutable.
 *
 * @param byId by member ID
 * @param staticMembers member ID by group instance ID
 * @param pendingMembers member IDs that were returned with MEMBER_ID_REQUIRED and not used yet (KIP-394), with their
 *     deadlines on the steady clock
 * @param protocolCounts number of members that support a protocol, by protocol name
 * @param joining number of members with a pending JoinGroup request
 * @param heapBytes estimated heap of members and pending members
 */
public record ClassicGroupMembers(
        PMap<String, ClassicGroupMember> byId,
        PMap<String, String> staticMembers,
        PMap<String, Long> pendingMembers,
        PMap<String, Integer> protocolCounts,
        int joining,
        long heapBytes) {
    public static final ClassicGroupMembers NONE = new ClassicGroupMembers(
            HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty(), 0, 0);

    public int size() {
        return byId.size();
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    public boolean has(String memberId) {
        return byId.containsKey(memberId);
    }

    public @Nullable ClassicGroupMember get(@Nullable String memberId) {
        return memberId == null ? null : byId.get(memberId);
    }

    public Collection<ClassicGroupMember> all() {
        return byId.values();
    }

    public boolean isPending(String memberId) {
        return pendingMembers.containsKey(memberId);
    }

    /** Whether all members have joined and no new member is expected. */
    public boolean haveAllJoined() {
        return joining == size() && pendingMembers.isEmpty();
    }

    /** The highest rebalance timeout of all members. */
    public int rebalanceTimeoutMs() {
        return all().stream().mapToInt(ClassicGroupMember::rebalanceTimeoutMs).reduce(0, Math::max);
    }

    /** Adds the member, or replaces the one with the same member ID. */
    public ClassicGroupMembers with(ClassicGroupMember member) {
        ClassicGroupMember before = byId.get(member.memberId());
        PMap<String, Integer> counts = protocolCounts;
        if (before == null || !before.protocols().equals(member.protocols())) {
            counts = before == null ? counts : addToProtocolCounts(counts, before, -1);
            counts = addToProtocolCounts(counts, member, 1);
        }
        String instanceId = member.groupInstanceId();
        return new ClassicGroupMembers(
                byId.plus(member.memberId(), member),
                instanceId == null ? staticMembers : staticMembers.plus(instanceId, member.memberId()),
                pendingMembers.isEmpty() ? pendingMembers : pendingMembers.minus(member.memberId()),
                counts,
                joining + (member.isJoining() ? 1 : 0) - (before != null && before.isJoining() ? 1 : 0),
                heapBytes + MemberSizes.of(member) - MemberSizes.of(before) - pendingBytes(member.memberId()));
    }

    public ClassicGroupMembers without(ClassicGroupMember member) {
        String instanceId = member.groupInstanceId();
        return new ClassicGroupMembers(
                byId.minus(member.memberId()),
                instanceId == null ? staticMembers : staticMembers.minus(instanceId),
                pendingMembers,
                addToProtocolCounts(protocolCounts, member, -1),
                joining - (member.isJoining() ? 1 : 0),
                heapBytes - MemberSizes.of(byId.get(member.memberId())));
    }

    /** Replaces each member by the result of the function. */
    public ClassicGroupMembers map(UnaryOperator<ClassicGroupMember> change) {
        ClassicGroupMembers result = this;
        for (ClassicGroupMember member : all()) {
            result = result.with(change.apply(member));
        }
        return result;
    }

    public ClassicGroupMembers withPending(String memberId, long deadlineMs) {
        return new ClassicGroupMembers(
                byId,
                staticMembers,
                pendingMembers.plus(memberId, deadlineMs),
                protocolCounts,
                joining,
                heapBytes + MemberSizes.ofPending(memberId) - pendingBytes(memberId));
    }

    public ClassicGroupMembers withoutPending(String memberId) {
        return new ClassicGroupMembers(
                byId,
                staticMembers,
                pendingMembers.minus(memberId),
                protocolCounts,
                joining,
                heapBytes - pendingBytes(memberId));
    }

    private long pendingBytes(String memberId) {
        return isPending(memberId) ? MemberSizes.ofPending(memberId) : 0;
    }

    private static PMap<String, Integer> addToProtocolCounts(
            PMap<String, Integer> counts, ClassicGroupMember member, int difference) {
        Set<String> names = new HashSet<>();
        member.protocols().forEach(protocol -> names.add(protocol.name()));
        PMap<String, Integer> result = counts;
        for (String name : names) {
            int count = result.getOrDefault(name, 0) + difference;
            result = count == 0 ? result.minus(name) : result.plus(name, count);
        }
        return result;
    }

    /** Whether there is one among these protocols that all members support. */
    boolean allSupportOneOf(List<ClassicGroupMember.Protocol> protocols) {
        return protocols.stream().anyMatch(protocol -> protocolCounts.getOrDefault(protocol.name(), 0) == size());
    }

    /** The protocol that most members prefer among those that all members support; null if there is none. */
    public @Nullable String selectProtocol() {
        Set<String> candidates = new HashSet<>();
        protocolCounts.forEach((name, count) -> {
            if (count == size()) {
                candidates.add(name);
            }
        });
        Map<String, Integer> votes = new HashMap<>();
        for (ClassicGroupMember member : all()) {
            String vote = member.vote(candidates);
            if (vote != null) {
                votes.merge(vote, 1, Integer::sum);
            }
        }
        return votes.entrySet().stream()
                .max(Map.Entry.<String, Integer>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(null);
    }
}
