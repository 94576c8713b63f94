package io.millrace.cli.topic;

import io.millrace.api.admin.GiveUpCall.Offsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Offsets of a damaged range that have the same state. */
record RangePart(long first, long last, String state) {
    private static final String GIVEN_UP = "given_up";
    private static final String COPIED = "copied_from_replica";

    /**
     * Divides a range into the parts that were given up, and those that a last attempt has repaired.
     *
     * @param givenUp may overlap each other, and reach beyond the range
     */
    static List<RangePart> split(Offsets range, List<Offsets> givenUp) {
        List<RangePart> parts = new ArrayList<>();
        long next = range.first();
        for (Offsets lost : givenUp.stream()
                .sorted(Comparator.comparingLong(Offsets::first))
                .toList()) {
            long first = Math.max(next, lost.first());
            long last = Math.min(range.last(), lost.last());
            if (first > last) {
                continue;
            }
            if (next < first) {
                parts.add(new RangePart(next, first - 1, COPIED));
            }
            parts.add(new RangePart(first, last, GIVEN_UP));
            next = last + 1;
        }
        if (next <= range.last()) {
            parts.add(new RangePart(next, range.last(), COPIED));
        }
        return parts;
    }
}
