package io.millrace.migration.cluster;

import io.millrace.migration.records.BatchCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The result of a migration, backup or restore, as text and as named fields. */
public final class TransferReport {
    private final List<String> lines = new ArrayList<>();
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final boolean failed;
    private final boolean hasStoppedAll;

    /** @param verb what was done with the records, such as "Copied" */
    public TransferReport(
            String verb,
            BatchCounts counts,
            ClusterSnapshot snapshot,
            TransferWarnings warnings,
            boolean allowIncomplete) {
        List<String> stopped = warnings.stoppedTopics();
        failed =
                !stopped.isEmpty() || (!allowIncomplete && !warnings.omissions().isEmpty());
        hasStoppedAll = !stopped.isEmpty() && Set.copyOf(stopped).containsAll(snapshot.topicNames());
        put("topics", snapshot.topics().size());
        put("partitions", snapshot.ranges().size());
        put("groups", snapshot.groups().size());
        put("acls", snapshot.policies().acls().size());
        put("quotas", snapshot.policies().quotas().size());
        put("records", counts.records());
        put("bytes", counts.bytes());
        put("warnings", warnings.all());
        put("omissions", warnings.omissions());
        String contents = String.format(
                Locale.ROOT,
                "Topics: %d, partitions: %d, groups: %d, ACLs: %d, quotas: %d.",
                snapshot.topics().size(),
                snapshot.ranges().size(),
                snapshot.groups().size(),
                snapshot.policies().acls().size(),
                snapshot.policies().quotas().size());
        add(verb + ' ' + counts.text() + ". " + contents);
        if (!warnings.all().isEmpty()) {
            add("Warnings: " + warnings.all().size() + ", see above.");
        }
        if (!warnings.omissions().isEmpty()) {
            add("Incomplete: the numbers above include what these warnings name.");
            warnings.omissions().forEach(omission -> add("  " + omission));
        }
        if (!stopped.isEmpty()) {
            add("These topics are not copied completely: " + String.join(", ", stopped)
                    + ". Correct that and run the command again, or leave them out with --exclude.");
        } else if (failed) {
            add("Correct that and run the command again, or accept it with --allow-incomplete.");
        }
    }

    /** Whether the copy lacks something, and the user has not accepted that. */
    public boolean hasFailed() {
        return failed;
    }

    public void add(String line) {
        lines.add(line);
    }

    public void put(String field, Object value) {
        fields.put(field, value);
    }

    public void addVerification(long records, boolean all) {
        if (hasStoppedAll) {
            add("Verified nothing, because all topics are left out.");
        } else if (all) {
            add(String.format(Locale.ROOT, "Verified all records: %,d are equal, at the same offsets.", records));
        } else {
            add("Verified the last batch of each partition. --verify compares all records.");
        }
        put("verifiedRecords", records);
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** The same result for programs, in a fixed order. */
    public Map<String, Object> fields() {
        return Collections.unmodifiableMap(fields);
    }
}
