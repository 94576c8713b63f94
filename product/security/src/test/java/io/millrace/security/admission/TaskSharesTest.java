package io.millrace.security.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.acl.Principals;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class TaskSharesTest {
    private final TaskShares shares = new TaskShares(2);
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private boolean stopped;

    private void execute(Runnable task) {
        if (stopped) {
            throw new RejectedExecutionException();
        }
        pool.add(task);
    }

    private void submit(String user, Runnable task) {
        var client = new ClientAccess(Authorizer.notEnforced(), Principals.parse("User:" + user), "127.0.0.1");
        shares.of(client, this::execute).execute(task);
    }

    private void submit(String user, int count) {
        for (int i = 0; i < count; i++) {
            String name = user + i;
            submit(user, () -> done.add(name));
        }
    }

    private void runAll() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }

    @Test
    void taskHasOnlyAFewOfAnotherUserBeforeIt() {
        submit("ann", 5);
        submit("bob", 1);

        runAll();

        assertThat(done).containsExactly("ann0", "ann1", "bob0", "ann2", "ann3", "ann4");
    }

    @Test
    void failedAndRejectedTasksFreeTheirPlaces() {
        submit("ann", () -> {
            throw new IllegalStateException();
        });
        assertThatThrownBy(this::runAll).isInstanceOf(IllegalStateException.class);
        stopped = true;
        assertThatThrownBy(() -> submit("ann", 1)).isInstanceOf(RejectedExecutionException.class);
        stopped = false;

        submit("ann", 3);

        assertThat(pool).hasSize(2);
    }

    @Test
    void acceptedTasksRunAfterThePoolHasStopped() {
        submit("ann", 100_000);
        stopped = true;

        runAll();

        assertThat(done).hasSize(100_000);
    }
}
