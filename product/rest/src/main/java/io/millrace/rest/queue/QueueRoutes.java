package io.millrace.rest.queue;

import com.google.common.collect.Sets;
import io.millrace.http.HttpAnswer;
import io.millrace.queues.delivery.Acknowledgement;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.RestSources;
import io.millrace.rest.poll.PollSteps;
import io.millrace.rest.poll.RecordPrinter;
import io.millrace.rest.poll.RecordWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Utils;

/** The routes of queues. */
public final class QueueRoutes {
    private static final String PATH = "/v1/queues/{group}/";
    private static final int IGNORED_BODY_BYTES_MAX = 1 << 10;
    private static final Map<String, Byte> ACTIONS = Map.of(
            "accept",
            Acknowledgement.ACCEPT,
            "release",
            Acknowledgement.RELEASE,
            "reject",
            Acknowledgement.REJECT,
            "extend",
            Acknowledgement.RENEW);

    private QueueRoutes() {}

    public static List<RestRoute> create(RestSources sources, RecordWatch watch) {
        var pool = PollSteps.Pool.named("http-queue", watch);
        var memberships = new QueueMemberships(sources.broker().id());
        List<RestRoute> routes = new ArrayList<>();
        routes.add(new RestRoute(
                "POST",
                PATH + "receive",
                Sets.union(Set.of("topic", "wait", "limit"), RecordPrinter.PARAMETERS),
                call -> receive(call, pool, memberships)));
        routes.add(new RestRoute("GET", PATH + "depth", Set.of("topic"), DepthRequest::start));
        ACTIONS.forEach((name, type) -> routes.add(new RestRoute(
                "POST",
                PATH + name,
                SettleRequest.parameters(type),
                call -> new SettleRequest(call, memberships, type).start())));
        return routes;
    }

    private static CompletableFuture<HttpAnswer> receive(
            RestCall call, PollSteps.Pool pool, QueueMemberships memberships) {
        // The port notices that a client is gone only after its body has been read.
        return call.http().wholeBody(IGNORED_BODY_BYTES_MAX).thenCompose(body -> {
            if (!List.of("", "{}", "null").contains(Utils.utf8(body).strip())) {
                throw new RestException(
                        400, "This request takes no body. Pass its parameters in the URL: receive?topic=NAME&wait=20s");
            }
            return new ReceiveRequest(call, pool, memberships).start();
        });
    }
}
