package io.millrace.benchmarks.compare;

import java.util.List;
import java.util.stream.Collectors;

/** Runs a benchmark of whole brokers, and prints its tables. Started by benchmarks/run. */
public final class Main {
    private Main() {}

    /** Takes the name of the benchmark. */
    public static void main(String[] args) throws Exception {
        ServerProcesses.killAllAtExit();
        List<ResultTable> tables = args[0].equals("growth")
                ? List.of(new Growth().run(), new ActivePartitions().run())
                : List.of(run(args[0]));
        if (tables.stream().allMatch(ResultTable::isEmpty)) {
            throw new IllegalArgumentException("Nothing was measured. Check --loads, --servers and --rounds");
        }
        System.out.print(tables.stream()
                .filter(table -> !table.isEmpty())
                .map(ResultTable::markdown)
                .collect(Collectors.joining("\n")));
    }

    private static ResultTable run(String name) throws Exception {
        return switch (name) {
            case "applications" -> new Applications().run();
            case "idle-partitions" -> new IdlePartitions().run();
            case "beside-kafka" -> new Comparison().run();
            case "continuous" -> new ContinuousFilter().run();
            case "sql" -> new SqlGrouping().run();
            case "table" -> new TableLoading().run();
            case "find" -> new KeyFinding().run();
            case "commands" -> new CommandTimes().run();
            case "throughput" -> new Throughput().run();
            case "http" -> new HttpSending().run();
            case "failover" -> new Failover().run();
            case "standby" -> new StandbyCopy().run();
            case "zones" -> new Zones().run();
            case "queues" -> new Queues().run();
            case "repair" -> new Repair().run();
            case "tiered" -> new Tiered().run();
            case "schemas" -> new Schemas().run();
            default -> throw new IllegalArgumentException("Unknown benchmark '" + name + "'");
        };
    }
}
