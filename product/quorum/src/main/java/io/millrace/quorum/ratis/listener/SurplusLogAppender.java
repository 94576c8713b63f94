package io.millrace.quorum.ratis.listener;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;

/**
 * An appender that sends nothing and has an id of its own. A leader that starts while a peer changes between listener and voter gets an appender
 * for each of the two roles from Ratis 3.3.0, which then fails because their ids are equal: the cluster would have no leader any more. Ratis
 * removes this one with the next change, since no member has its id.
 */
final class SurplusLogAppender {
    private SurplusLogAppender() {}

    static LogAppender of(LogAppender appender) {
        var _ = appender.stopAsync();
        RaftPeerId id = RaftPeerId.valueOf(appender.getFollowerId() + "-surplus");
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
