package io.millrace.cli.transfer;

import static io.millrace.cli.command.AdminCommand.await;

import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/** Collects the things that were not copied as they are, and prints each of them once. Used by the command's thread. */
public final class TransferWarnings {
    private final PrintWriter err;
    private final Set<String> warnings = new LinkedHashSet<>();

    public TransferWarnings(PrintWriter err) {
        this.err = err;
    }

    public void add(String warning) {
        if (warnings.add(warning)) {
            err.println("millrace: " + warning);
            err.flush();
        }
    }

    /** Waits for a change, and warns if the target rejects it. Temporary failures are thrown. */
    void ifRejected(String subject, KafkaFuture<Void> change) {
        try {
            await(change);
        } catch (RetriableException e) {
            throw e;
        } catch (ApiException e) {
            add("The target rejects " + subject + ": " + e.getMessage());
        }
    }

    List<String> all() {
        return List.copyOf(warnings);
    }
}
