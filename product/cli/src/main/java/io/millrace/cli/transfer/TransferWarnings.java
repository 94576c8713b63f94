package io.millrace.cli.transfer;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the things that were not copied as they are, and prints each of them once. Some of them are omissions: the user
 * has asked for something that the copy lacks, so the command fails. Used by the command's thread.
 */
public final class TransferWarnings {
    private final PrintWriter err;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final Map<String, String> omissionsBySubject = new LinkedHashMap<>();

    public TransferWarnings(PrintWriter err) {
        this.err = err;
    }

    public void add(String warning) {
        if (warnings.add(warning)) {
            err.println("millrace: " + warning);
            err.flush();
        }
    }

    void addOmission(String warning) {
        addOmission(warning, warning);
    }

    /** Adds an omission that a later round of a migration may {@link #resolve}. */
    void addOmission(String subject, String warning) {
        add(warning);
        omissionsBySubject.put(subject, warning);
    }

    void resolve(String subject) {
        omissionsBySubject.remove(subject);
    }

    List<String> all() {
        return List.copyOf(warnings);
    }

    List<String> omissions() {
        return List.copyOf(omissionsBySubject.values());
    }
}
