package io.millrace.cli.sql;

import io.millrace.api.connector.SubmittedQuery;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StopSignal;
import io.millrace.cli.output.Table;
import io.millrace.cli.quota.PrefixLimits;
import io.millrace.cli.record.PointOption;
import io.millrace.cli.record.TimeSearch;
import io.millrace.client.OffsetReader;
import io.millrace.formats.RecordDecoding;
import io.millrace.insight.lag.StartPoint;
import io.millrace.metadata.team.TeamLimits;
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
record ContinuousRun(
        SqlCommand options, Engine engine, Query query, CsvQuery files, RecordDecoding decoding, PrintWriter err) {

    /** Closes the engine, because after Ctrl-C the process ends with this method. */
    int run() {
        StartPoint from = PointOption.parse("--from", options.range.from);
        Pipeline pipeline = options.continuous.pipeline(query, from);
        StartPoint start = from instanceof StartPoint.Time && pipeline.windows() != null
                ? new StartPoint.Time(pipeline.windows().firstStartMs())
                : from;
        var evaluation = new Evaluation(
                engine,
                decoding,
                options.skipUndecodable,
                pipeline.deadLetters() != null,
                options.limits.temporaryDirectory(),
                new Notices(this::tell));
        ClientOptions client = options.client;
        client.useClientId(SubmittedQuery.CLIENT_ID_PREFIX + pipeline.group());
        var signal = new StopSignal(ClientOptions.STOP_TIMEOUT);
        int exitCode = ExitCode.FAILED;
        try (engine;
                Admin admin = client.admin();
                var clients = ContinuousClients.open(admin, pipeline, client.withUserProperties(client.connect()))) {
            var search = new TimeSearch(RangeOptions.consumerConfig(client), client.timeoutMs());
            var running = new ContinuousQuery(
                    pipeline,
                    files.query(),
                    files::refresh,
                    evaluation,
                    clients,
                    partitions -> PointOption.startOffsets(clients.consumer(), partitions, start, search));
            if (clients.consumer().partitionsFor(pipeline.input()).isEmpty()) {
                throw CliException.topicNotFound(pipeline.input());
            }
            if (options.continuous.check) {
                running.check();
                requireRoom(admin, pipeline.group());
                tell("The query can run.");
            } else {
                signal.onSignal(running::stop);
                running.run(Math.max(0, from.time().orElse(0)));
            }
            exitCode = ExitCode.DONE;
        } finally {
            signal.finished(exitCode);
        }
        return exitCode;
    }

    /** A query that has run has its group and its transactional ids already. */
    private static void requireRoom(Admin admin, String group) {
        PrefixLimits.withoutRoom(admin, group, TeamLimits.GROUPS)
                .or(() -> PrefixLimits.withoutRoom(admin, group, TeamLimits.TRANSACTIONAL_IDS))
                .filter(_ -> new OffsetReader(admin).committed(group).isEmpty())
                .ifPresent(reason -> {
                    throw CliException.failed("A new query needs a group and transactional ids. " + reason);
                });
    }

    private void tell(String message) {
        err.println("millrace: " + Table.printable(message));
        err.flush();
    }
}
