package io.millrace.check;

/**
 * Limits the number of jobs that run at once. Many tests wait for elections and timeouts, so more of them start while processors are idle.
 *
 * @param min this many jobs always run
 */
record Slots(int min, int max) {
    private static final double BUSY_LOAD = 0.8;

    /** @param jobs a fixed number, or 0 */
    static Slots of(int jobs, int processors) {
        return jobs > 0 ? new Slots(jobs, jobs) : new Slots(processors + 1, 2 * processors + 2);
    }

    /**
     * Returns how many jobs may run now. It adds one at a time, because a job needs a moment to show its load.
     *
     * @param load the busy share of all processors, or a negative number if it is unknown
     */
    int limit(int running, double load) {
        return load >= 0 && load < BUSY_LOAD ? Math.clamp(running + 1L, min, max) : min;
    }
}
