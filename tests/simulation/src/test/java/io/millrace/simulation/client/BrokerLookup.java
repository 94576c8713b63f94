package io.millrace.simulation.client;

/** Finds the broker that leads a partition or a coordinator's shard. */
interface BrokerLookup {
    /** The last known broker, or -1. */
    int broker();

    /** Asks a random broker. Continues with {@code next}, whether it gets a response or not. */
    void refresh(Runnable next);
}
