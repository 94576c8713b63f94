package io.millrace.compat;

import java.util.ArrayList;
import java.util.List;

/**
 * A machine, or a network namespace that stands for one, on which a broker runs.
 *
 * @param address the IP address that the broker listens on
 * @param commandPrefix the words before a command that make it run on this host. Empty for the local machine
 */
public record Host(String address, List<String> commandPrefix) {
    public static final Host LOCAL = new Host("127.0.0.1", List.of());

    public Host {
        commandPrefix = List.copyOf(commandPrefix);
    }

    /** Returns the command with the prefix that makes it run on this host. */
    public List<String> command(List<String> command) {
        var prefixed = new ArrayList<>(commandPrefix);
        prefixed.addAll(command);
        return prefixed;
    }
}
