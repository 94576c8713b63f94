package io.millrace.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;

class LogAppendersTest {
    private static final long COMMITTED = 7;

    /** Returns the methods without a result that are called on the appender of a follower. */
    private static List<String> wakeUps(long matchIndex, long commitIndex, boolean hasSomethingToSend) {
        List<String> calls = new ArrayList<>();
        var follower =
                fake(FollowerInfo.class, Map.of("getMatchIndex", matchIndex, "getCommitIndex", commitIndex), calls);
        var appenders = new LogAppenders();
        appenders.add(fake(
                LogAppender.class,
                Map.of("isRunning", true, "getFollower", follower, "shouldSendAppendEntries", hasSomethingToSend),
                calls));
        appenders.wakeLagging(COMMITTED);
        return calls;
    }

    private static <T> T fake(Class<T> type, Map<String, Object> results, List<String> otherCalls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            if (!results.containsKey(method.getName())) {
                otherCalls.add(method.getName());
            }
            return results.get(method.getName());
        }));
    }

    @Test
    void repeatsTheCommitIndexForAFollowerThatHasNotConfirmedIt() {
        assertThat(wakeUps(COMMITTED, COMMITTED - 1, false)).containsExactly("triggerHeartbeat");
    }

    @Test
    void wakesAnAppenderThatHasSomethingToSend() {
        assertThat(wakeUps(COMMITTED - 1, COMMITTED - 1, true)).containsExactly("notifyLogAppender");
    }

    @Test
    void sendsNothingToAFollowerThatIsUpToDate() {
        assertThat(wakeUps(COMMITTED, COMMITTED, false)).isEmpty();
    }
}
