package io.millrace.storage.sim;

/** Ends the simulated process in the middle of an operation. An error, so that no code handles it as a failure of the disk. */
public final class SimulatedCrash extends Error {
    private static final long serialVersionUID = 1;
}
