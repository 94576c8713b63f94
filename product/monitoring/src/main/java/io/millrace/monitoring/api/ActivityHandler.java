package io.millrace.monitoring.api;

import io.millrace.broker.activity.ActivityQuery;
import io.millrace.broker.activity.ClusterActivity;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.jspecify.annotations.Nullable;

/** Answers a DescribeConfigs request whose only resource is an {@link ActivityQuery}, and passes on all others. */
public final class ActivityHandler<Q extends ApiMessage> extends ForwardingHandler<Q> {
    private static final int CONCURRENT_REPORTS_MAX = 2;

    private final ClusterActivity activity;
    private final Executor clusterReports = new BlockingPool("cluster-report", CONCURRENT_REPORTS_MAX);
    /** Separate, because reports on the cluster wait for those of other brokers. */
    private final Executor localReports = new BlockingPool("local-report", CONCURRENT_REPORTS_MAX);

    private ActivityHandler(ApiHandler<Q> handler, ClusterActivity activity) {
        super(handler);
        this.activity = activity;
    }

    /** Adds reports and the recording of changes to handlers that check ACLs already. */
    public static List<ApiHandler<?>> before(
            List<ApiHandler<?>> handlers, ClusterActivity activity, Supplier<ClusterImage> image) {
        List<ApiHandler<?>> all = new ArrayList<>();
        for (ApiHandler<?> handler : handlers) {
            if (handler.key() == ApiKeys.DESCRIBE_CONFIGS) {
                all.add(new ActivityHandler<>(handler, activity));
            } else if (ChangeRecorder.KEYS.contains(handler.key())) {
                all.add(new ChangeRecorder<>(handler, activity.local().history(), image));
            } else {
                all.add(handler);
            }
        }
        return all;
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        Optional<ActivityQuery> query = query(((DescribeConfigsRequestData) request).resources());
        return query.isEmpty()
                ? handler.handle(context, request)
                : CompletableFuture.supplyAsync(
                        () -> new DescribeConfigsResponseData().setResults(List.of(answer(context, query.get()))),
                        query.get().local() ? localReports : clusterReports);
    }

    private static Optional<ActivityQuery> query(List<DescribeConfigsResource> resources) {
        return resources.size() == 1
                        && resources.getFirst().resourceType() == ConfigResource.Type.TOPIC.id()
                        && resources.getFirst().resourceName().startsWith(ActivityQuery.PREFIX)
                ? ActivityQuery.parse(resources.getFirst().resourceName())
                : Optional.empty();
    }

    private DescribeConfigsResult answer(RequestContext context, ActivityQuery query) {
        var result = new DescribeConfigsResult()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(query.resourceName());
        try {
            if (context.connected()) {
                activity.answer(context.access(), query)
                        .entries()
                        .forEach((name, value) -> result.configs().add(entry(name, value)));
            }
            return result;
        } catch (ApiException e) {
            return result.setErrorCode(Errors.forException(e).code()).setErrorMessage(e.getMessage());
        } catch (IOException e) {
            return result.setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code()).setErrorMessage(e.getMessage());
        }
    }

    private static DescribeConfigsResourceResult entry(String name, String value) {
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value)
                .setReadOnly(true)
                .setConfigSource(DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id());
    }
}
