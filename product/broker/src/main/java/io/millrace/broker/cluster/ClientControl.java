package io.millrace.broker.cluster;

import io.millrace.broker.usage.ProduceStages;
import java.time.Duration;

/** Makes clients use other brokers, and tells how long they wait at this one. Safe for any thread. */
public interface ClientControl {
    ProduceStages.Totals produceTotals();

    /** Closes the connections of all clients and refuses new ones, or accepts them again. */
    void refuseClients(boolean refuse);

    /** Closes the connections of all clients, which then look up their leaders again. */
    void disconnectClients();

    /**
     * Closes the connection of a client that asks for leaders or coordinators, so that it asks another broker. A client that goes on asking
     * here has found no other, and gets its answer.
     *
     * @param patience how long it has to go on. Zero answers all clients at once
     */
    void sendClientsAway(Duration patience);

    /** Sends the consumers of followers to their leaders now, if those do not answer. */
    void sendConsumersToSilentLeaders();
}
