package io.millrace.cli.sql;

import io.millrace.sql.CsvReference;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A query that reads views in place of its CSV files. */
record CsvQuery(Query query, List<CsvView> views) {
    /** @param user gets the notes on lines that are no rows */
    static CsvQuery load(Engine engine, Query original, Consumer<String> user) {
        List<CsvView> views = new ArrayList<>();
        Query query = CsvReference.replaceAll(engine, original, file -> views.add(new CsvView(engine, file, user)));
        var loaded = new CsvQuery(query, List.copyOf(views));
        loaded.refresh();
        return loaded;
    }

    /** Loads the files again that have changed. */
    void refresh() {
        views.forEach(CsvView::refresh);
    }
}
