package io.millrace.cli.record;

/** Examines the keys of all originals before a copy of the first one is sent. It commits no offset. */
interface KeyCheck extends RecordDestination {
    /** Returns true if the originals have to be read again. */
    boolean nextPass();

    @Override
    default boolean flush() {
        return true;
    }

    @Override
    default boolean allowsCommits() {
        return false;
    }
}
