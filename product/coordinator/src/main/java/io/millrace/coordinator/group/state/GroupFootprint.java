package io.millrace.coordinator.group.state;

/**
 * The present and the largest size of a group without its offsets. It lets members return while the memory budget is full.
 *
 * @param members includes the member ids that a classic group has handed out
 * @param resumableBytes the size up to which the group may grow for returning members; 0 before any has left
 */
public record GroupFootprint(long bytes, int members, long peakBytes, int peakMembers, long resumableBytes) {
    static final GroupFootprint NONE = new GroupFootprint(0, 0, 0, 0, 0);

    /** A member can return with longer ids, and with metadata that the log does not keep. */
    public static final int SLACK_BYTES = 4 << 10;

    /** Assumed for the last member of a loaded group, if compaction has removed its records. */
    private static final int UNKNOWN_MEMBER_BYTES = 64 << 10;

    /** Epochs and generations start at 0 or 1, and rise when a member joins or leaves. */
    private static final int FIRST_EPOCH_MAX = 1;

    GroupFootprint after(Group group, long newBytes) {
        int newMembers = memberCount(group);
        if (newMembers == 0 && peakMembers == 0 && epoch(group) > FIRST_EPOCH_MAX) {
            return new GroupFootprint(newBytes, 0, newBytes, 1, newBytes + UNKNOWN_MEMBER_BYTES);
        }
        return new GroupFootprint(
                newBytes,
                newMembers,
                Math.max(peakBytes, newBytes),
                Math.max(peakMembers, newMembers),
                newMembers < members
                        ? Math.max(resumableBytes, peakBytes + peakBytes / 4 + SLACK_BYTES)
                        : resumableBytes);
    }

    /** Whether the change from an earlier footprint to this one only replaces members that have left. */
    public boolean resumes(GroupFootprint before) {
        return members <= before.peakMembers && bytes <= resumableBytes;
    }

    private static int memberCount(Group group) {
        return switch (group) {
            case ClassicGroup classic ->
                classic.members().size() + classic.members().pendingMembers().size();
            case ConsumerGroup consumer -> consumer.state().members().size();
            case ShareGroup share -> share.state().members().size();
            case StreamsGroup streams -> streams.state().members().size();
        };
    }

    private static int epoch(Group group) {
        return switch (group) {
            case ClassicGroup classic -> classic.generation();
            case ConsumerGroup consumer -> consumer.state().epochs().groupEpoch();
            case ShareGroup share -> share.state().groupEpoch().epoch();
            case StreamsGroup streams -> streams.state().groupEpoch().epoch();
        };
    }
}
