package io.millrace.migration.cluster;

import io.millrace.migration.TransferListener;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the things that were not copied as they are, and reports each of them once. Some of them are omissions: the user
 * has asked for something that the copy lacks, so the copy is incomplete. Used by one thread.
 */
public final class TransferWarnings {
    private final TransferListener listener;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Map<String, String> omissionsBySubject = new LinkedHashMap<>();

    private final Set<String> stoppedTopics = new TreeSet<>();

    public TransferWarnings(TransferListener listener) {
        this.listener = listener;
    }

    public void add(String warning) {
        if (warnings.add(warning)) {
            listener.warning(warning);
        }
    }

    public void addOmission(String warning) {
        addOmission(warning, warning);
    }

    /** Adds an omission that a later round of a migration may {@link #resolve}. */
    public void addOmission(String subject, String warning) {
        add(warning);
        omissionsBySubject.put(subject, warning);
    }

    /** Adds an omission that the user cannot accept with an option. */
    void addStoppedTopic(String topic, String reason) {
        stoppedTopics.add(topic);
        addOmission(reason);
    }

    public List<String> stoppedTopics() {
        return List.copyOf(stoppedTopics);
    }

    public void resolve(String subject) {
        omissionsBySubject.remove(subject);
    }

    List<String> all() {
        return List.copyOf(warnings);
    }

    List<String> omissions() {
        return List.copyOf(omissionsBySubject.values());
    }
}
