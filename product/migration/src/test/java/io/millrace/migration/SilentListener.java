package io.millrace.migration;

/** Discards the messages, for tests that read the collected warnings. */
public final class SilentListener implements TransferListener {
    @Override
    public void progress(String status) {}

    @Override
    public void warning(String warning) {}
}
