package io.millrace.registry.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.RegistryException;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.RetiredId;
import io.millrace.registry.state.Settings;
import io.millrace.registry.state.StoredSchema;
import io.millrace.registry.state.SubjectVersion;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Exports one snapshot of the registry in pages. A cursor has the revision and a position. The snapshots of the latest exports are kept, so
 * that writes in between do not disturb them. Safe for any thread.
 */
final class ExportRoute {
    private static final int PAGE_CHARS = 1 << 20;
    private static final int PAGE_ENTRIES = 2_000;
    private static final int SNAPSHOTS_MAX = 4;

    /** By revision. The references are soft, because nobody may ever ask for the next page. */
    private final TreeMap<Long, SoftReference<Snapshot>> snapshots = new TreeMap<>();

    /** @param array the field of the page to which the entry belongs */
    private record Entry(String array, Supplier<ObjectNode> json) {}

    /** @param retiredIds the number of entries at the end that only a standby asks for */
    private record Snapshot(long revision, int highestId, List<Entry> entries, int retiredIds) {}

    RegistryResponse page(Call call) {
        if (call.state().revision()
                != RegistryExport.EMPTY_REVISION) { // a backup of topics needs no permission for an unused registry
            call.require(AclOperation.DESCRIBE_CONFIGS, Settings.GLOBAL);
        }
        if (call.target().text("known").equals(Long.toString(call.state().revision()))) {
            return Responses.json(
                    Responses.object().put("revision", call.state().revision()));
        }
        if (call.target().flag(RegistryExport.COUNTERS_ONLY)) {
            return Responses.json(Responses.object()
                    .put("revision", call.state().revision())
                    .put("highestId", call.state().highestId()));
        }
        String cursor = call.target().text("cursor");
        if (!cursor.isEmpty() && !cursor.matches("[0-9]{1,18}-[0-9]{1,9}")) {
            throw call.target().invalid("cursor", "the field 'next' of the previous page");
        }
        int dash = cursor.indexOf('-');
        Snapshot snapshot =
                snapshot(call.state(), dash < 0 ? call.state().revision() : Long.parseLong(cursor.substring(0, dash)));
        int position = dash < 0 ? 0 : Integer.parseInt(cursor.substring(dash + 1));

        ObjectNode page =
                Responses.object().put("revision", snapshot.revision()).put("highestId", snapshot.highestId());
        List.of("versions", "configs", "modes").forEach(page::putArray);
        int size = snapshot.entries().size() - (call.target().flag(RegistryExport.RETIRED) ? 0 : snapshot.retiredIds());
        int end = Math.min(size, position + PAGE_ENTRIES);
        for (int chars = 0; position < end && chars < PAGE_CHARS; position++) {
            Entry entry = snapshot.entries().get(position);
            String json = entry.json().get().toString();
            page.withArrayProperty(entry.array()).addRawValue(new RawValue(json));
            chars += json.length();
        }
        if (position < size) {
            keep(snapshot);
            page.put("next", snapshot.revision() + "-" + position);
        }
        return Responses.json(page);
    }

    private Snapshot snapshot(RegistryState state, long revision) {
        synchronized (snapshots) {
            SoftReference<Snapshot> reference = snapshots.get(revision);
            Snapshot kept = reference == null ? null : reference.get();
            if (kept != null) {
                return kept;
            }
        }
        if (revision != state.revision()) {
            throw new RegistryException(
                    ErrorCode.EXPORT_EXPIRED,
                    "The registry has changed, and its leader no longer has the snapshot of this export. Start the export again.");
        }
        List<Entry> retired = RetiredId.of(state)
                .map(each -> new Entry(
                        RegistryExport.RETIRED,
                        () -> Responses.object()
                                .put("id", each.id())
                                .put("mark", each.mark().toString())))
                .toList();
        return new Snapshot(
                revision,
                state.highestId(),
                Stream.concat(entries(state).stream(), retired.stream()).toList(),
                retired.size());
    }

    private void keep(Snapshot snapshot) {
        synchronized (snapshots) {
            snapshots.put(snapshot.revision(), new SoftReference<>(snapshot));
            if (snapshots.size() > SNAPSHOTS_MAX) {
                snapshots.pollFirstEntry();
            }
        }
    }

    private static List<Entry> entries(RegistryState state) {
        List<Entry> entries = new ArrayList<>();
        Set<Integer> exportedIds = new HashSet<>();
        for (SubjectVersion version : referencedFirst(state)) {
            StoredSchema schema = state.schemaOf(version);
            boolean withSchema = exportedIds.add(schema.id());
            entries.add(new Entry("versions", () -> {
                ObjectNode json = SchemaResponses.version(version);
                return withSchema
                        ? SchemaResponses.putSchema(
                                json, schema, schema.content().text().expand())
                        : json.put("guid", schema.guid().toString());
            }));
        }
        state.settings()
                .configs()
                .forEach((subject, config) ->
                        entries.add(new Entry("configs", () -> of(subject, SettingRoutes.json(config)))));
        state.settings()
                .modes()
                .forEach((subject, mode) ->
                        entries.add(new Entry("modes", () -> of(subject, SettingRoutes.json(mode)))));
        return entries;
    }

    private static ObjectNode of(String subject, ObjectNode setting) {
        return subject.equals(Settings.GLOBAL) ? setting : setting.put("subject", subject);
    }

    /** All versions, each after those that it refers to. Without recursion, because an import can make a chain of any length. */
    private static List<SubjectVersion> referencedFirst(RegistryState state) {
        Set<SubjectVersion> entered = new HashSet<>();
        Set<SubjectVersion> ordered = new LinkedHashSet<>();
        Deque<SubjectVersion> waiting = state.subjects("")
                .flatMap(subject -> subject.oldestFirst(true))
                .collect(Collectors.toCollection(ArrayDeque::new));
        while (!waiting.isEmpty()) {
            SubjectVersion next = waiting.getFirst();
            if (entered.add(next)) {
                state.schemaOf(next)
                        .content()
                        .references()
                        .forEach(reference -> waiting.addFirst(state.resolve(reference)));
            } else {
                ordered.add(waiting.removeFirst());
            }
        }
        return List.copyOf(ordered);
    }
}
