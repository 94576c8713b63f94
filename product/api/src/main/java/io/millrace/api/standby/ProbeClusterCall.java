package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;

/** Lets the broker that gets the call connect to another cluster. A primary thus shows that it could follow its standby after a switch. */
public final class ProbeClusterCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("CheckOtherCluster", Request.class, Result.class);

    /** Lets a standby send that call to its primary, with the settings of the link. */
    public static final OperationType<OperationType.Empty, Result> WAY_BACK =
            OperationType.json("CheckWayBack", OperationType.Empty.class, Result.class);

    /** Lets a standby log in to itself with the link's login, as it must in a promotion. Only a refusal of that login is a problem. */
    public static final OperationType<OperationType.Empty, Result> OWN_LOGIN =
            OperationType.json("CheckOwnLogin", OperationType.Empty.class, Result.class);

    /**
     * @param settings of a client, as in a link
     * @param clusterId of the cluster to which they must lead
     */
    public record Request(Map<String, String> settings, String clusterId) {
        /** Leaves out the login. */
        @Override
        public String toString() {
            return "cluster " + clusterId + " at "
                    + settings.getOrDefault(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "");
        }
    }

    /** @param problem a sentence, or empty if the broker has reached every broker of that cluster */
    public record Result(String problem) {}

    private ProbeClusterCall() {}
}
