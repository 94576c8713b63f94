package io.millrace.metadata.ratis;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Gives the second appender for a follower an id of its own. While a change is in progress that makes a listener a voter, Ratis 3.3.0 creates two
 * appenders for it when a leader starts, and then fails because their ids are equal: the cluster would have no leader any more. When the change is
 * complete, Ratis stops this one, since no member has its id.
 */
final class SecondLogAppender {
    private SecondLogAppender() {}

    static LogAppender of(LogAppender appender) {
        RaftPeerId id = RaftPeerId.valueOf(appender.getFollowerId() + "-second");
        return (LogAppender) Proxy.newProxyInstance(
                LogAppender.class.getClassLoader(), new Class<?>[] {LogAppender.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getFollowerId")) {
                        return id;
                    }
                    try {
                        return method.invoke(appender, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
