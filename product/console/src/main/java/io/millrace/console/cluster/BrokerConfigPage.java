package io.millrace.console.cluster;

import io.millrace.console.view.Basis;
import io.millrace.console.view.ConfigListing;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.SettingForm;
import java.io.IOException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

/** Shows and changes the configuration of a broker. */
public record BrokerConfigPage(ConsoleView view) {
    public JsonObject list(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
        int broker = running(request);
        return new ConfigListing(view, broker)
                .json(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)), basis(broker));
    }

    private static Basis basis(int broker) {
        return Basis.of("Broker " + broker, broker);
    }

    /** Sets the dynamic value of one key for the broker or, with {@code all}, for all brokers. Removes it if the request has no value. */
    public JsonObject configure(ConsoleRequest request) throws ConsoleException, IOException {
        view.requireOnCluster(AclOperation.ALTER_CONFIGS);
        int broker = running(request);
        var resource =
                new ConfigResource(ConfigResource.Type.BROKER, request.flag("all") ? "" : Integer.toString(broker));
        return new SettingForm(view, broker, resource, basis(broker)).submit(request);
    }

    private int running(ConsoleRequest request) throws ConsoleException {
        int broker = request.intNumber("broker", view.brokerId());
        if (!view.runningBrokers().contains(broker)) {
            throw new ConsoleException("Broker " + broker
                    + " is not running, and only it knows its configuration. These brokers are running: "
                    + view.runningBrokers());
        }
        return broker;
    }
}
