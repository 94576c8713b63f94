package io.millrace.console.records;

import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.internal.Record;

/** Runs one step of a search in several topics. The page sends the cursor back until there is none, or until the user stops. */
public record FindPage(ConsoleView view) {
    private static final int PREVIEW_BYTES = 2_000;
    private static final int COPIES = 4;

    public JsonObject step(ConsoleRequest request) throws ConsoleException, IOException {
        var call = new FindCall.Request(query(request), request.find("cursor").orElse(""), FindCall.USUAL_PATIENCE_MS);
        FindCall.Page page;
        try {
            page = view.operations().call(FindCall.TYPE, call);
        } catch (InvalidRequestException | UnknownTopicOrPartitionException e) {
            throw new ConsoleException(String.valueOf(e.getMessage()));
        }
        var records = new RecordView(
                new RecordDecoding(new SchemaCache(view.registry()), Decoding.AUTO, Decoding.AUTO), PREVIEW_BYTES);
        List<Map<String, Object>> entries = new ArrayList<>();
        for (TimelineEntry entry : page.entries()) {
            entries.add(json(entry, records));
        }
        return new JsonObject()
                .put("entries", entries)
                .put("cursor", page.cursor())
                .put("waitMs", page.waitMs())
                .put("summary", RecordJson.fields(page.summary()));
    }

    private static FindQuery query(ConsoleRequest request) throws ConsoleException {
        return new FindQuery(
                request.find("text").orElse(""),
                request.find("key").orElse(""),
                request.find("trace").orElse(""),
                List.of(),
                request.find("filter").orElse(""),
                Stream.of(request.find("topics").orElse("").split("[,\\s]+", FindQuery.LIMIT_MAX))
                        .filter(name -> !name.isEmpty())
                        .toList(),
                time(request, "fromMs"),
                time(request, "toMs"),
                request.flag("latest"),
                FindQuery.LIMIT_MAX);
    }

    private static Optional<Long> time(ConsoleRequest request, String name) throws ConsoleException {
        return request.find(name).isPresent() ? Optional.of(request.number(name, 0)) : Optional.empty();
    }

    private Map<String, Object> json(TimelineEntry entry, RecordView records) throws IOException {
        Map<String, Object> json = entry.withoutRecord();
        long heapBytes = records.decoding().treeBytes(entry.content().length()) + TimelineEntry.CONTENT_BYTES_MAX;
        try (RecordMemory.Lease _ = RecordMemory.SHARED.reserve(BatchMemory.ofHeap(heapBytes))) {
            Optional<Record> found = entry.record();
            if (found.isPresent()) {
                view.useMemory(COPIES
                        * (entry.content().length()
                                + (long) RecordQuery.HEADER_OBJECT_BYTES
                                        * found.get().headers().length));
                json.remove("error");
                json.put("record", records.json(entry.partition(), found.get()));
            }
        }
        return json;
    }
}
