package io.millrace.network.limit;

import java.util.Map;

/**
 * The largest number of new connections in a second.
 *
 * @param all of all listeners together
 * @param byListener of single listeners, by name
 */
public record AcceptLimits(int all, Map<String, Integer> byListener) {
    public static final AcceptLimits NONE = new AcceptLimits(Integer.MAX_VALUE, Map.of());

    public int of(String listener) {
        return byListener.getOrDefault(listener, Integer.MAX_VALUE);
    }
}
