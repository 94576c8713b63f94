package io.millrace.teams;

/**
 * Decides whether one broker may add a group or transactional id within a limit for the whole cluster. Each broker claims a part of
 * what is free, and adds names up to its claim without asking the others. The claims add up to the limit at most. Immutable.
 *
 * @param others the names on the other brokers at the last count
 * @param own those on this broker at that time
 * @param claim the number of names that this broker may have
 */
record NameAllowance(long others, long own, long claim) {
    enum Verdict {
        ADMIT,
        REFUSE,
        /** The brokers have to count again first. */
        RECOUNT
    }

    /**
     * Claims this broker's part of the free names. The last few are left to the brokers that need them.
     *
     * @param othersClaimed the sum of the claims of the other brokers
     * @param isWanted whether a client is waiting for a name on this broker
     */
    static NameAllowance claim(long limit, long others, long othersClaimed, long own, int brokers, boolean isWanted) {
        long free = Math.max(0, limit - othersClaimed - own);
        return new NameAllowance(others, own, own + Math.max(free / brokers, isWanted ? Math.min(1, free) : 0));
    }

    /**
     * A shard that this broker has loaded since the count is among the names of the others too, so it causes no refusal.
     *
     * @param present the names that this broker has without the new one
     */
    Verdict decide(long limit, long present) {
        if (present < claim && others + present < limit) {
            return Verdict.ADMIT;
        }
        return others + Math.min(own, present) >= limit ? Verdict.REFUSE : Verdict.RECOUNT;
    }
}
