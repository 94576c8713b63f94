package io.millrace.rest.poll;

import io.millrace.broker.api.Await;
import io.millrace.metadata.TopicImage;
import io.millrace.network.user.ThrottledException;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.security.admission.TaskShares;
import io.millrace.system.Backoff;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Runs a request as a series of short steps, one at a time, and checks its login and quota before each. A step may block for a request that a broker
 * answers at once. Between steps the request has no thread and no records, so the size of the pool limits the memory of all requests.
 */
public final class PollSteps {
    /** A request waits this long for a leader or coordinator, before it fails with 503. */
    public static final long PATIENCE_MS = 15_000;

    private static final long LOGIN_CHECK_MS = 5_000;
    private static final Backoff BACKOFF = new Backoff(20, 1_000);
    private static final long WAIT_MS_MAX = 50_000;
    private static final Pattern WAIT = Pattern.compile("(\\d{1,9})(ms|s|)");

    private final RestCall call;
    private final Pool pool;
    private final Executor threads;
    private final Task task;
    private final long startNanos = System.nanoTime();
    private volatile CompletableFuture<List<Integer>> pause = new CompletableFuture<>();
    private volatile boolean abandoned;
    private long loginCheckedMs;
    private long retryMs;

    /** The work of a request. */
    public interface Task {
        /**
         * Ends with an answer, or with the call that starts the next step.
         *
         * @param ready the partitions whose new records have ended the wait
         */
        void step(List<Integer> ready) throws IOException;

        /** Ends the request. */
        void fail(RestException failure);
    }

    /** The threads for one kind of request. */
    public record Pool(Executor threads, TaskShares shares, RecordWatch watch, LeaderWaits waits) {
        private static final int HEAP_BYTES_PER_THREAD = 32 << 20;
        private static final long OVERDUE_MS = 1_000;

        public static Pool named(String name, RecordWatch watch) {
            int size = Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_THREAD, 4, 16);
            return new Pool(
                    new BlockingPool(name, size), new TaskShares(size), watch, new LeaderWaits(size / 2, OVERDUE_MS));
        }
    }

    public PollSteps(RestCall call, Pool pool, Task task) {
        this.call = call;
        this.pool = pool;
        this.threads = pool.shares().of(call.requests().access(), pool.threads());
        this.task = task;
        var _ = call.http().abandoned().thenRun(() -> {
            abandoned = true;
            pause.complete(List.of());
        });
    }

    /** The parameter {@code wait}. Its maximum is below the usual timeout of proxies. */
    public static long waitMs(QueryParameters query) {
        String text = query.text("wait").orElse("0");
        Matcher wait = WAIT.matcher(text);
        long ms =
                wait.matches() ? Long.parseLong(wait.group(1)) * (wait.group(2).equals("ms") ? 1 : 1000) : -1;
        if (ms < 0 || ms > WAIT_MS_MAX) {
            throw QueryParameters.invalid("wait", text, "a time such as 500ms or 20s, and at most 50s");
        }
        return ms;
    }

    /** Returns a topic that the user may read. One that is missing or not as expected may just have been changed at another broker. Blocks. */
    public static TopicImage readableTopic(RestCall call, String name, Predicate<TopicImage> expected)
            throws IOException {
        call.requests().require(AclOperation.READ, ResourceType.TOPIC, name);
        Optional<TopicImage> known = call.image().topic(name).filter(expected);
        return known.isPresent()
                ? known.get()
                : Await.response(call.sources().metadata().latest())
                        .topic(name)
                        .orElseThrow(() -> RestCall.unknownTopic(name));
    }

    public static RestException abandonment() {
        return new RestException(400, "The client has closed its side of the connection before the response");
    }

    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    public boolean isAbandoned() {
        return abandoned;
    }

    /** Throws if a leader is to get no further request now, because too many steps wait for overdue responses. */
    public void requireResponsive(int leader) throws IOException {
        pool.waits().requireRoom(leader);
    }

    /** Blocks for the response of a leader. Fails early if that broker is fenced, or by the limit of {@link LeaderWaits}. */
    public <T> T await(int leader, CompletableFuture<T> response) throws IOException {
        CompletableFuture<T> watched = call.untilFenced(leader, response);
        return leader == call.sources().broker().id()
                ? Await.response(watched)
                : pool.waits().await(leader, watched);
    }

    /** Starts the next step, behind those of other requests. */
    public void next() {
        retryMs = 0;
        threads.execute(() -> run(List.of()));
    }

    /** The time until the next attempt after a failure. It doubles with each call. */
    public long backOffMs() {
        retryMs = BACKOFF.nextMs(retryMs);
        return retryMs;
    }

    /** Starts the next step after a time, or before if the waiter gets records. */
    public void nextAfter(long delayMs, @Nullable RecordWaiter waiter) throws IOException {
        call.http().park();
        CompletableFuture<List<Integer>> woken = waiter == null ? new CompletableFuture<>() : waiter.woken();
        pause = woken;
        var timer = call.http()
                .eventLoop()
                .schedule(() -> woken.complete(List.of()), abandoned ? 0 : delayMs, TimeUnit.MILLISECONDS);
        if (waiter != null) {
            pool.watch().add(waiter);
        }
        var _ = woken.thenAcceptAsync(
                ready -> {
                    timer.cancel(false);
                    run(ready);
                },
                threads);
    }

    private void run(List<Integer> ready) {
        long begun = call.requests().beginWork();
        try {
            if (abandoned) {
                throw abandonment();
            }
            if (elapsedMs() - loginCheckedMs >= LOGIN_CHECK_MS) {
                var _ = call.checkLogin().join();
                loginCheckedMs = elapsedMs();
            }
            try {
                call.requests().requireRequestQuota();
            } catch (ThrottledException e) {
                nextAfter(
                        TimeUnit.SECONDS.toMillis(e.seconds()), null); // the next wait finds the ready partitions again
                return;
            }
            task.step(ready);
        } catch (IOException | RuntimeException e) {
            task.fail(RestException.of(e));
        } finally {
            call.requests().endWork(begun);
        }
    }
}
