package io.millrace.formats.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One snapshot of a Millrace registry, as pages for {@code POST /millrace/import}, in their order. A page contains nothing but schemas and
 * settings, so it stays the same while they do.
 *
 * @param revision changes with each write to the registry
 * @param versions the number of versions of all subjects, including deleted ones
 * @param pages the results of the {@link PageSink}
 */
public record RegistryExport<T>(long revision, int versions, List<T> pages) {
    /** The revision of a registry to which nothing was ever written. */
    public static final long EMPTY_REVISION = 0;

    /** The list of a page with the ids of permanently deleted schemas, and the parameter that asks for it. */
    public static final String RETIRED = "retired";

    /** The parameter that asks for {@link Counters} in place of a page. */
    public static final String COUNTERS_ONLY = "countersOnly";

    private static final String PATH = "/millrace/export?";
    private static final int SNAPSHOT_LOST = 40902;
    private static final int ATTEMPTS_MAX = 5;

    /** @param highestId the registry assigns only ids above it. 0 if the revision was known */
    public record Counters(long revision, int highestId) {}

    /** A broker of version 1.2 sends a whole page, unless it has the known revision. */
    public static Counters counters(RegistryClient registry, long knownRevision) throws IOException {
        JsonNode page = registry.send(RegistryRequest.get(PATH + COUNTERS_ONLY + "=true&known=" + knownRevision));
        return new Counters(revision(page), page.path("highestId").asInt());
    }

    private static long revision(JsonNode page) throws IOException {
        return RegistryJson.field(page, "revision", JsonNode::isIntegralNumber).longValue();
    }

    /** Stores one page at a time, because all of them may not fit into the heap. */
    public interface PageSink<T> {
        T accept(String page) throws IOException;
    }

    /**
     * Starts again if a new leader has lost the snapshot. The sink then gets pages that are not in the result.
     *
     * @return empty if the registry has the known revision
     */
    public static <T> Optional<RegistryExport<T>> read(RegistryClient registry, long knownRevision, PageSink<T> sink)
            throws IOException {
        return read(registry, knownRevision, false, sink);
    }

    /** @param withRetiredIds whether the pages have the list {@link #RETIRED}, which only a standby imports */
    public static <T> Optional<RegistryExport<T>> read(
            RegistryClient registry, long knownRevision, boolean withRetiredIds, PageSink<T> sink) throws IOException {
        String path = PATH + RETIRED + '=' + withRetiredIds;
        for (int attempt = 1; ; attempt++) {
            try {
                return readOnce(registry, path, knownRevision, sink);
            } catch (RegistryErrorException e) {
                if (e.errorCode() != SNAPSHOT_LOST || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static <T> Optional<RegistryExport<T>> readOnce(
            RegistryClient registry, String path, long knownRevision, PageSink<T> sink) throws IOException {
        JsonNode page = registry.send(RegistryRequest.get(path + "&known=" + knownRevision));
        long revision = revision(page);
        if (revision == knownRevision) {
            return Optional.empty();
        }
        List<T> pages = new ArrayList<>();
        // It comes first, so that the target of an interrupted import gives none of the ids to another schema.
        pages.add(sink.accept(
                ImportPages.reserving(RegistryJson.number(page, "highestId")).toString()));
        ImportPages divided = new ImportPages();
        int versions = 0;
        while (true) {
            versions += page.path("versions").size();
            for (String list : List.of("versions", "configs", "modes", RETIRED)) {
                for (JsonNode entry : page.path(list)) {
                    store(divided.add(list, entry), sink, pages);
                }
            }
            String next = page.path("next").textValue();
            if (next == null) {
                store(divided.finish(), sink, pages);
                return Optional.of(new RegistryExport<>(revision, versions, pages));
            }
            page = registry.send(RegistryRequest.get(path + "&cursor=" + RegistryClient.escape(next)));
        }
    }

    private static <T> void store(Optional<ObjectNode> page, PageSink<T> sink, List<T> results) throws IOException {
        if (page.isPresent()) {
            results.add(sink.accept(page.get().toString()));
        }
    }
}
