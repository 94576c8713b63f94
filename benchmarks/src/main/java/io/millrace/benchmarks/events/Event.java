package io.millrace.benchmarks.events;

/** The events in the order of a run. Background work comes before the restarts, so that it meets warm brokers. */
enum Event {
    QUIET("Quiet"),
    OLD_RECORDS("Old records"),
    COMPACTION("Compaction"),
    UPLOADS("Uploads"),
    SLOW_DISK("Slow disk"),
    DISK_STAYS_SLOW("Disk stays slow"),
    DISK_RECOVERS("Disk recovers"),
    ROLLING_RESTART("Rolling restart"),
    KILLED_LEADER("Killed leader"),
    LEADER_RETURNS("Leader returns"),
    KILLED_CONTROLLER("Killed controller"),
    CONTROLLER_RETURNS("Controller returns"),
    FOURTH_BROKER("Fourth broker");

    final String label;

    Event(String label) {
        this.label = label;
    }

    /** Returns the fault that this event continues or ends, and otherwise this event. */
    Event cause() {
        return switch (this) {
            case DISK_STAYS_SLOW, DISK_RECOVERS -> SLOW_DISK;
            case LEADER_RETURNS -> KILLED_LEADER;
            case CONTROLLER_RETURNS -> KILLED_CONTROLLER;
            default -> this;
        };
    }
}
