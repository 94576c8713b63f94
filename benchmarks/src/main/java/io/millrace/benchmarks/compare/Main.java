package io.millrace.benchmarks.compare;

/** Runs a benchmark of whole brokers, and prints its table. Started by benchmarks/run. */
public final class Main {
    private Main() {}

    /** Takes the name of the benchmark. */
    public static void main(String[] args) throws Exception {
        ServerProcesses.killAllAtExit();
        ResultTable results = switch (args[0]) {
            case "applications" -> new Applications().run();
            case "idle-partitions" -> new IdlePartitions().run();
            case "beside-kafka" -> new Comparison().run();
            case "continuous" -> new ContinuousFilter().run();
            case "sql" -> new SqlGrouping().run();
            case "commands" -> new CommandTimes().run();
            case "throughput" -> new Throughput().run();
            case "growth" -> new Growth().run();
            case "http" -> new HttpSending().run();
            case "failover" -> new Failover().run();
            case "queues" -> new Queues().run();
            case "repair" -> new Repair().run();
            case "tiered" -> new Tiered().run();
            case "schemas" -> new Schemas().run();
            default -> throw new IllegalArgumentException("Unknown benchmark '" + args[0] + "'");
        };
        if (results.isEmpty()) {
            throw new IllegalArgumentException("Nothing was measured. Check --loads, --servers and --rounds");
        }
        System.out.print(results.markdown());
    }
}
