package io.millrace.client;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Divides many items into requests. Brokers limit the size of a request and of a metadata change, and each request has a timeout. */
public final class Pieces {
    private static final int ITEMS_MAX = 1_000;

    /** With up to three bytes for a character, a piece is below the default of message.max.bytes. */
    private static final int CHARACTERS_MAX = 250_000;

    private Pieces() {}

    /** For items of a small, limited size. */
    public static <T> List<List<T>> of(Collection<T> items) {
        return of(items, _ -> 0);
    }

    /**
     * Sends all pieces without waiting, and returns the answer for each item.
     *
     * @param request sends one piece, and returns the function that finds the answer for an item
     */
    static <T, R> Map<T, R> send(Collection<T> items, Function<List<T>, Function<T, R>> request) {
        Map<T, R> answers = new LinkedHashMap<>();
        of(items).forEach(piece -> answers.putAll(Maps.toMap(piece, request.apply(piece)::apply)));
        return answers;
    }

    /** @param characters the length of the texts in an item */
    public static <T> List<List<T>> of(Collection<T> items, ToIntFunction<T> characters) {
        return of(items, characters, ITEMS_MAX);
    }

    public static <T> List<List<T>> of(Collection<T> items, ToIntFunction<T> characters, int itemsMax) {
        List<List<T>> pieces = new ArrayList<>();
        long used = 0;
        for (T item : items) {
            int size = characters.applyAsInt(item);
            if (pieces.isEmpty() || pieces.getLast().size() == itemsMax || used + size > CHARACTERS_MAX) {
                pieces.add(new ArrayList<>());
                used = 0;
            }
            pieces.getLast().add(item);
            used += size;
        }
        return pieces;
    }
}
