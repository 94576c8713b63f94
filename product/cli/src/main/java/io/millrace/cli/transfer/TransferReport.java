package io.millrace.cli.transfer;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.output.JsonText;
import io.millrace.cli.transfer.records.BatchCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a migration, backup or restore, as text and as JSON. */
public final class TransferReport {
    private final List<String> lines = new ArrayList<>();
    private final Map<String, @Nullable Object> fields;
    private final boolean failed;

    /** @param verb what was done with the records, such as "Copied" */
    public TransferReport(
            String verb,
            BatchCounts counts,
            ClusterSnapshot snapshot,
            TransferWarnings warnings,
            OmissionOption omissions) {
        failed = !omissions.accepts(warnings);
        fields = JsonText.object(
                "topics",
                snapshot.topics().size(),
                "partitions",
                snapshot.ranges().size(),
                "groups",
                snapshot.groups().size(),
                "acls",
                snapshot.policies().acls().size(),
                "quotas",
                snapshot.policies().quotas().size());
        String contents = String.format(
                Locale.ROOT,
                "Topics: %d, partitions: %d, groups: %d, ACLs: %d, quotas: %d.",
                snapshot.topics().size(),
                snapshot.ranges().size(),
                snapshot.groups().size(),
                snapshot.policies().acls().size(),
                snapshot.policies().quotas().size());
        add(
                verb + ' ' + counts.text() + ". " + contents,
                "records",
                counts.records(),
                "bytes",
                counts.bytes(),
                "warnings",
                warnings.all(),
                "omissions",
                warnings.omissions());
        if (!warnings.all().isEmpty()) {
            add("Warnings: " + warnings.all().size() + ", see above.");
        }
        if (!warnings.omissions().isEmpty()) {
            add("Incomplete: the numbers above include what these warnings name.");
            warnings.omissions().forEach(omission -> add("  " + omission));
        }
        if (failed) {
            add("Correct that and run the command again, or accept it with --allow-incomplete.");
        }
    }

    public int exitCode() {
        return failed ? ExitCode.FAILED : ExitCode.DONE;
    }

    /** @param namesAndValues the JSON fields that correspond to the line */
    public void add(String line, @Nullable Object... namesAndValues) {
        lines.add(line);
        fields.putAll(JsonText.object(namesAndValues));
    }

    public void addVerification(long records, boolean all) {
        add(
                all
                        ? String.format(
                                Locale.ROOT, "Verified all records: %,d are equal, at the same offsets.", records)
                        : "Verified the last batch of each partition. --verify compares all records.",
                "verifiedRecords",
                records);
    }

    public String text(boolean json) {
        return (json ? JsonText.of(fields) : String.join("\n", lines)) + '\n';
    }
}
