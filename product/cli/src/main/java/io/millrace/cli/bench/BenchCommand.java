package io.millrace.cli.bench;

import io.millrace.cli.command.CommandGroup;
import picocli.CommandLine.Command;

/** {@code millrace bench}. */
@Command(
        name = "bench",
        header = "Measure throughput and latency of a broker, also of Apache Kafka.",
        subcommands = {BenchProduceCommand.class, BenchConsumeCommand.class, BenchLatencyCommand.class},
        footer = """
            Without --topic, each measurement creates a topic for itself and deletes it at the
            end.

            Examples:
              millrace bench produce
              millrace bench latency --rate 5000 --bootstrap kafka.example.com:9092\
            """)
public final class BenchCommand extends CommandGroup {}
