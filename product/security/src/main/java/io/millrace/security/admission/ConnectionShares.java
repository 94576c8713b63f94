package io.millrace.security.admission;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tracks the owners of connections, and decides who gives one up for a new client when a limit is reached. Below the limit anybody may have any
 * number. Not thread-safe.
 *
 * @param <C> a connection
 */
public final class ConnectionShares<C> {
    /** An administrator gets so many connections at the expense of other users. Enough for a few commands at a time. */
    public static final int ADMINISTRATOR_CONNECTIONS = 8;

    private final Map<String, Map<Requester, Set<C>>> byListener = new HashMap<>();

    public void add(String listener, Requester owner, C connection) {
        byListener
                .computeIfAbsent(listener, _ -> new HashMap<>())
                .computeIfAbsent(owner, _ -> new HashSet<>())
                .add(connection);
    }

    public void remove(String listener, Requester owner, C connection) {
        Objects.requireNonNull(byListener.get(listener)).computeIfPresent(owner, (_, connections) -> {
            connections.remove(connection);
            return connections.isEmpty() ? null : connections;
        });
    }

    /** The order in which waiting clients get free places: administrators with few connections, then whoever has the fewest. */
    public Comparator<Requester> turns() {
        return Comparator.comparing((Requester owner) -> !hasPriority(owner)).thenComparingInt(this::count);
    }

    /**
     * The connections of which a new client may replace one: those of an owner with more than half of all. An administrator with few connections
     * may also take from the user with the most.
     *
     * @param listeners selects those that share the limit
     */
    public Stream<C> yieldingTo(Requester client, Predicate<String> listeners) {
        Map<Requester, Integer> counts = new HashMap<>();
        owners(listeners)
                .forEach(each -> counts.merge(each.getKey(), each.getValue().size(), Integer::sum));
        int half = counts.values().stream().mapToInt(Integer::intValue).sum() / 2;
        int excessive = Math.max(half, counts.getOrDefault(client, 0) + 1);
        boolean hasPriority = hasPriority(client);
        return counts.entrySet().stream()
                .filter(each -> each.getValue() > excessive
                        || (hasPriority && !each.getKey().isAdministrator()))
                .filter(each -> !keeps(each.getKey(), client))
                .max(Map.Entry.comparingByValue())
                .stream()
                .flatMap(most -> connections(listeners, most.getKey()::equals));
    }

    /** The connections at other listeners, of which a client at a preferred one may replace any. With more than half of all it gets only its own. */
    public Stream<C> yieldingToListener(Requester client, String preferred) {
        int all = owners(_ -> true).mapToInt(each -> each.getValue().size()).sum();
        boolean hasMajority = count(client) > Math.ceilDiv(all, 2);
        return connections(
                Predicate.not(preferred::equals),
                owner -> owner.equals(client) || (!hasMajority && !keeps(owner, client)));
    }

    private boolean hasPriority(Requester client) {
        return client.isAdministrator() && count(client) < ADMINISTRATOR_CONNECTIONS;
    }

    private boolean keeps(Requester owner, Requester client) {
        return owner.equals(Requester.BROKERS)
                || (owner.isAdministrator() && !client.isAdministrator() && count(owner) <= ADMINISTRATOR_CONNECTIONS);
    }

    private int count(Requester owner) {
        return byListener.values().stream()
                .mapToInt(owners -> owners.getOrDefault(owner, Set.of()).size())
                .sum();
    }

    private Stream<Map.Entry<Requester, Set<C>>> owners(Predicate<String> listeners) {
        return byListener.entrySet().stream()
                .filter(each -> listeners.test(each.getKey()))
                .flatMap(each -> each.getValue().entrySet().stream());
    }

    private Stream<C> connections(Predicate<String> listeners, Predicate<Requester> owners) {
        return owners(listeners).filter(each -> owners.test(each.getKey())).flatMap(each -> each.getValue().stream());
    }
}
