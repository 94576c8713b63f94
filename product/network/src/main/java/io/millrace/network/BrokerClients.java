package io.millrace.network;

import io.millrace.broker.cluster.ClientControl;
import io.millrace.broker.usage.ProduceStages;
import java.time.Duration;

/** Reaches the clients of a broker through their connections, and through the replicas that they read. */
public record BrokerClients(NetworkServer network, Runnable giveUpSilentLeaders) implements ClientControl {
    @Override
    public ProduceStages.Totals produceTotals() {
        return network.produceTotals();
    }

    @Override
    public void refuseClients(boolean refuse) {
        network.refuseClients(refuse);
    }

    @Override
    public void disconnectClients() {
        network.disconnectClients();
    }

    @Override
    public void sendClientsAway(Duration patience) {
        network.sendClientsAway(patience);
    }

    @Override
    public void sendConsumersToSilentLeaders() {
        giveUpSilentLeaders.run();
    }
}
