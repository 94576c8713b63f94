package io.millrace.console.groups;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView;
import io.millrace.insight.lag.OffsetWriter;
import io.millrace.protocol.operation.OperationClient;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Finds the broker that coordinates a group, which need not exist. */
final class GroupCoordinators {
    private static final short VERSION = 4;

    private GroupCoordinators() {}

    static int find(ConsoleView view, String group) throws ConsoleException, IOException {
        FindCoordinatorResponseData response = view.send(
                VERSION,
                new FindCoordinatorRequestData().setKeyType((byte) 0).setCoordinatorKeys(List.of(group)),
                new FindCoordinatorResponseData());
        FindCoordinatorResponseData.Coordinator found = response.coordinators().getFirst();
        ConsoleException.requireNoError(found.errorCode(), found.errorMessage());
        return found.nodeId();
    }

    static OffsetWriter writer(ConsoleView view, String group, boolean isShare) throws ConsoleException, IOException {
        int broker = find(view, group);
        var coordinator = new OffsetWriter.Coordinator() {
            @Override
            public <T extends ApiMessage> T send(short version, ApiMessage request, T response) throws IOException {
                return view.send(broker, version, request, response);
            }

            @Override
            public OperationClient operations() {
                return view.operations();
            }
        };
        return new OffsetWriter(coordinator, group, isShare);
    }
}
