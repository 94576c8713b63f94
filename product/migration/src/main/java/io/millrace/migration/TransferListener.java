package io.millrace.migration;

/** Receives the messages of a migration, backup or restore while it runs, on the thread that runs it. */
public interface TransferListener {
    void progress(String status);

    void warning(String warning);
}
