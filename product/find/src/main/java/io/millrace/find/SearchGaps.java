package io.millrace.find;

import io.millrace.find.scan.SearchGap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects what a search has left out, within a limit, and describes it. Pure. */
final class SearchGaps {
    private static final int GAPS_MAX = 100;

    private final List<SearchGap> listed = new ArrayList<>();
    private long unlisted;

    /** @param unlisted the number of further gaps */
    record Saved(List<SearchGap> listed, long unlisted) {}

    SearchGaps(Saved saved) {
        unlisted = saved.unlisted();
        saved.listed().forEach(this::add);
    }

    void add(SearchGap gap) {
        if (listed.contains(gap)) {
            return;
        }
        for (int i = 0; i < listed.size(); i++) {
            Optional<SearchGap> joined = listed.get(i).joinedWith(gap);
            if (joined.isPresent()) {
                listed.set(i, joined.get());
                return;
            }
        }
        if (listed.size() < GAPS_MAX) {
            listed.add(gap);
        } else {
            unlisted++;
        }
    }

    Saved save() {
        return new Saved(List.copyOf(listed), unlisted);
    }

    /** One for each reason. */
    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        listed.stream()
                .collect(Collectors.groupingBy(
                        SearchGap::reason,
                        LinkedHashMap::new,
                        Collectors.mapping(SearchGap::place, Collectors.joining(", "))))
                .forEach((reason, places) ->
                        sentences.add("Not searched: " + places + ". " + reason + (reason.endsWith(".") ? "" : ".")));
        if (unlisted > 0) {
            sentences.add("Not searched: " + unlisted + " further places. Search fewer topics to see them.");
        }
        return sentences;
    }
}
