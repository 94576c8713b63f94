package io.millrace.server.service;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells systemd that a service with {@code Type=notify} is ready. */
public final class SystemdNotification {
    /** The variable that systemd sets if it waits for the notification. */
    public static final String SOCKET_VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotification.class);
    private static final String FAILURE =
            "Cannot tell systemd that the broker is ready: {}. Install systemd-notify, or use Type=exec in the unit";

    private SystemdNotification() {}

    /** Runs systemd-notify, because the JDK has no Unix datagram sockets. The unit therefore needs {@code NotifyAccess=all}. */
    public static void ready() throws InterruptedException {
        try {
            int exitCode = new ProcessBuilder("systemd-notify", "--ready")
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exitCode != 0) {
                LOG.warn(FAILURE, "systemd-notify ended with exit code " + exitCode);
            }
        } catch (IOException e) {
            LOG.warn(FAILURE, e.getMessage());
        }
    }
}
