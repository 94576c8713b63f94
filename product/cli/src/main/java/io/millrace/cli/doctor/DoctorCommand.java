package io.millrace.cli.doctor;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.output.Table;
import io.millrace.cli.report.AdminFacts;
import io.millrace.insight.verdict.ClusterVerdict;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.insight.verdict.GroupChecks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace doctor}. */
@Command(name = "doctor", header = "Find problems, and say what to do about them.", description = """
        Checks advertised addresses as this machine sees them, brokers, the metadata quorum,
        replicas, configuration, clocks, certificates, disks, memory and consumer lag. It
        changes nothing, but lets the brokers test their object store with a small object.
        'millrace config check' checks a configuration file.\
        """, footer = """
        Examples:
          millrace doctor
          millrace doctor --production
          millrace doctor --group billing
          millrace doctor --data data

        Exit codes:
          0  no errors; there may be warnings
          1  at least one error
          3  no broker responded\
        """)
public final class DoctorCommand extends ResultCommand {
    @Mixin
    ClientOptions client = new ClientOptions();

    @Option(names = "--broker", paramLabel = "ID", description = "Check only this broker and its partitions.")
    @Nullable
    Integer broker;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Find out why this consumer, share or streams group is stuck.")
    @Nullable
    String group;

    @Option(
            names = "--observe",
            paramLabel = "SECONDS",
            description = "With --group: how long to wait for a commit. Default: 7, and 35 for a streams group.")
    @Nullable
    Integer observeSeconds;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Check this data directory and read all its logs. The broker need not run.")
    @Nullable
    Path data;

    @Option(
            names = "--production",
            description = "Also check the production checklist: redundancy, security and settings.")
    boolean production;

    @Override
    public Integer call() {
        long modes = Stream.of(broker, group, data).filter(Objects::nonNull).count() + (production ? 1 : 0);
        if (modes > 1) {
            throw CliException.usage("Use only one of --broker, --group, --data and --production.");
        }
        if (observeSeconds != null && observeSeconds < 1) {
            throw CliException.usage("--observe must be at least 1, but it is " + observeSeconds + '.');
        }
        var diagnosis = new Diagnosis(
                this::show,
                failure -> String.valueOf(CommandErrors.explain(failure).getMessage()));
        if (data == null) {
            checkCluster(diagnosis);
        } else {
            new DirectoryChecks(diagnosis, data, this::progress).run();
        }
        int errors = diagnosis.count(Level.ERROR);
        int warnings = diagnosis.count(Level.WARNING);
        int skipped = diagnosis.count(Level.SKIPPED);
        if (!json) {
            print((errors + warnings == 0
                            ? "\nNo problems found."
                            : "\nErrors: " + errors + ". Warnings: " + warnings + '.')
                    + (skipped == 0 ? "\n" : " Skipped checks: " + skipped + ".\n"));
            if (modes == 0 && errors == 0) {
                print("'millrace doctor --production' also checks the production checklist.\n");
            }
        }
        return errors == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    private void checkCluster(Diagnosis diagnosis) {
        var probe = new MetadataProbe(client);
        MetadataResponseData cluster = probe.cluster();
        IntPredicate selected = id -> broker == null || broker == id;
        Set<Integer> unusable = new AddressChecks(diagnosis, probe, cluster).run(selected);
        if (!unusable.isEmpty() && unusable.size() == cluster.brokers().size()) {
            return; // further checks could only time out
        }
        try (Admin admin = client.admin()) {
            var facts = new AdminFacts(admin, cluster, unusable);
            diagnosis.check("cluster", () -> ClusterNameCheck.run(diagnosis, admin, cluster, unusable));
            if (group != null) {
                ExaminedGroup examined = ExaminedGroup.read(admin, group);
                var time = Duration.ofSeconds(observeSeconds == null ? examined.secondsUntilCommit() : observeSeconds);
                new GroupChecks(diagnosis, group, examined.facts())
                        .run(facts, () -> new GroupObserver(admin, examined, this::progress).observe(time));
                return;
            }
            if (broker != null
                    && cluster.brokers().find(broker) == null
                    && facts.brokers().stream().noneMatch(node -> selected.test(node.id()))) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "The cluster has no such broker. 'millrace cluster status' lists the brokers.");
            }
            ClusterVerdict.run(diagnosis, facts, broker);
            diagnosis.check("transactions", () -> CopiedTransactionCheck.run(diagnosis, admin, facts, broker));
            if (production) {
                new ProductionChecks(diagnosis, admin, cluster, unusable).run(facts);
            }
        }
    }

    private void progress(String text) {
        if (!json) {
            printStatus("...      " + text);
        }
    }

    private void show(Diagnosis.Finding finding) {
        String level = finding.level().name().toLowerCase(Locale.ROOT);
        String text = String.format(
                Locale.ROOT,
                "%-8s %-14s %s",
                finding.level() == Level.OK ? level : finding.level(),
                finding.check(),
                Table.printable(finding.text()));
        Diagnosis.RecordPlace place = finding.place();
        String action = place == null
                ? finding.action()
                : finding.action() + " Show the next record: millrace consume " + place.topic() + " -p "
                        + place.partition() + " --from " + place.offset() + " -n 1 -e";
        printResult(
                action.isEmpty() ? text : text + '\n' + " ".repeat(21) + "-> " + Table.printable(action),
                "level",
                level,
                "check",
                finding.check(),
                "finding",
                finding.text(),
                "action",
                action);
    }
}
