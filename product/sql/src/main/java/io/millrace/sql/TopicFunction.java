package io.millrace.sql;

import java.util.ArrayList;
import java.util.List;
import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBTableFunctionCallInfo;
import org.duckdb.DuckDBTableFunctionInitInfo;

/** The table function through which DuckDB reads a topic. DuckDB calls it on its own threads, with one pass for each mention of the table. */
record TopicFunction(TopicTable table) implements DuckDBTableFunction<TopicTable, TopicFunction.Pass, Object> {
    /** Smaller inputs are read by one thread, and so in their order. */
    private static final long RECORDS_PER_THREAD = 100_000;

    private static final List<TopicRow.Column> COLUMNS = List.of(TopicRow.Column.values());

    record Pass(TopicScan scan, List<TopicRow.Column> columns) {}

    @Override
    public TopicTable bind(DuckDBTableFunctionBindInfo info) {
        for (TopicRow.Column column : COLUMNS) {
            info.addResultColumn(column.name(), column.type);
        }
        info.setCardinality(table.size(), false);
        return table;
    }

    @Override
    public Pass init(DuckDBTableFunctionInitInfo info) {
        List<TopicRow.Column> columns = new ArrayList<>();
        for (long i = 0; i < info.getColumnCount(); i++) {
            columns.add(COLUMNS.get(Math.toIntExact(info.getColumnIndex(i))));
        }
        info.setMaxThreads(Math.clamp(table.size() / RECORDS_PER_THREAD, 1, table.threadsMax()));
        return new Pass(table.scan(), columns);
    }

    @Override
    public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter output) {
        Pass pass = info.getInitData();
        try {
            List<TopicRow> rows = table.next(pass.scan());
            for (int i = 0; i < pass.columns().size() && !rows.isEmpty(); i++) {
                TopicRow.write(rows, pass.columns().get(i), output.vector(i));
            }
            return rows.size();
        } catch (RuntimeException | OutOfMemoryError e) {
            table.failed(e); // DuckDB keeps only the text
            throw e;
        }
    }
}
