package io.millrace.cli.sql;

import io.millrace.broker.lag.StartPoint;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.output.Table;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.record.TimeSearch;
import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.continuous.ContinuousClients;
import io.millrace.sql.continuous.ContinuousQuery;
import io.millrace.sql.continuous.Evaluation;
import io.millrace.sql.continuous.Notices;
import io.millrace.sql.continuous.Pipeline;
import java.io.PrintWriter;
import org.apache.kafka.clients.admin.Admin;

/** Runs a continuous query until Ctrl-C. */
record ContinuousRun(SqlCommand options, Engine engine, Query query, RecordDecoding decoding, PrintWriter err) {
    /** Closes the engine, because after Ctrl-C the process ends with this method. */
    int run(boolean hasExplicitStart) {
        StartPoint from = PointOption.parse("--from", options.range.from);
        Pipeline pipeline = options.continuous.pipeline(query, from);
        StartPoint start = from instanceof StartPoint.Time && pipeline.windows() != null
                ? new StartPoint.Time(pipeline.windows().firstStartMs())
                : from;
        var evaluation = new Evaluation(
                engine,
                decoding,
                options.skipUndecodable,
                options.limits.temporaryDirectory(),
                new Notices(this::tell));
        ClientOptions client = options.client;
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        int exitCode = ExitCode.FAILED;
        try (engine;
                Admin admin = client.admin();
                var clients = ContinuousClients.open(admin, pipeline, client.withUserProperties(client.connect()))) {
            var search = new TimeSearch(RangeOptions.consumerConfig(client), client.timeoutMs());
            var running = new ContinuousQuery(
                    pipeline,
                    query,
                    evaluation,
                    clients,
                    new ContinuousQuery.Start(
                            partitions -> PointOption.startOffsets(clients.consumer(), partitions, start, search),
                            hasExplicitStart));
            if (clients.consumer().partitionsFor(pipeline.input()).isEmpty()) {
                throw CliException.topicNotFound(pipeline.input());
            }
            signal.onSignal(running::stop);
            running.run();
            exitCode = ExitCode.DONE;
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    private void tell(String message) {
        err.println("millrace: " + Table.printable(message));
        err.flush();
    }
}
