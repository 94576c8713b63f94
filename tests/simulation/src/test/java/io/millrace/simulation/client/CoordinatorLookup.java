package io.millrace.simulation.client;

import java.util.List;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** Finds the coordinator of a group or transactional id. */
final class CoordinatorLookup implements BrokerLookup {
    private static final short VERSION = 6;

    private final Client client;
    private final CoordinatorType type;
    private final String key;
    private int broker = -1;

    CoordinatorLookup(Client client, CoordinatorType type, String key) {
        this.client = client;
        this.type = type;
        this.key = key;
    }

    @Override
    public int broker() {
        return broker;
    }

    @Override
    public void refresh(Runnable next) {
        FindCoordinatorRequestData request =
                new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
        client.send(client.randomBroker(), ApiKeys.FIND_COORDINATOR, VERSION, request, received -> {
            if (received instanceof FindCoordinatorResponseData response) {
                broker = response.coordinators().getFirst().nodeId();
            }
            next.run();
        });
    }
}
