package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.Prerequisite;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Hosts with their own addresses on one machine: network namespaces on a bridge that this JVM can reach too. Packets between two
 * hosts can be dropped silently, in one direction or both, as if a cable were cut.
 */
public final class Network implements AutoCloseable {
    /** A {@code ResourceLock} that keeps changes of network interfaces away from browser tests. */
    public static final String INTERFACES = "veth interfaces";

    /** A MAC address without an interface. The bridge floods frames for it, and all hosts drop them. */
    private static final String UNUSED_MAC = "02:00:00:00:00:ff";

    private static final int PREFIX_BITS = 24;

    /** Distance between the ids of this process's networks. It avoids ids that processes with nearby pids use. */
    private static final long ID_STEP = 40_009;

    private static final AtomicInteger CREATED = new AtomicInteger();

    private final String bridge;
    private final String subnet;
    private final List<Host> hosts = new ArrayList<>();

    private Network(long id) {
        bridge = "mr" + id % 100_000;
        subnet = "10." + (100 + id % 100) + "." + id / 100 % 250 + ".";
    }

    public static void prerequisite() {
        Prerequisite.command("ip");
        Prerequisite.command("nsenter");
        Prerequisite.probe(
                "permission to create network namespaces (root)",
                "sh",
                "-c",
                "ip netns add mr-probe$$ && ip netns del mr-probe$$");
    }

    /** Creates a network with new names, because the kernel removes the old ones with a delay. */
    public static Network of(int size) {
        var network = new Network(ProcessHandle.current().pid() + CREATED.getAndIncrement() * ID_STEP);
        try {
            network.build(size);
            return network;
        } catch (RuntimeException | Error e) {
            network.close();
            throw e;
        }
    }

    private void build(int size) {
        ip("link", "add", bridge, "type", "bridge");
        ip("addr", "add", subnet + 254 + "/" + PREFIX_BITS, "dev", bridge);
        ip("link", "set", bridge, "up");
        for (int i = 0; i < size; i++) {
            add(i);
        }
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                connect(from, to);
            }
        }
    }

    private void add(int i) {
        var name = name(i);
        ip("netns", "add", name);
        ip("link", "add", name, "type", "veth", "peer", "name", "eth0", "address", macAddress(i), "netns", name);
        ip("link", "set", name, "master", bridge, "up");
        ip("-n", name, "addr", "add", address(i) + "/" + PREFIX_BITS, "dev", "eth0");
        ip("-n", name, "link", "set", "eth0", "up");
        ip("-n", name, "link", "set", "lo", "up");
        // 'ip netns exec' would copy all mounts, so that other tests could not unmount their volumes.
        hosts.add(new Host(address(i), List.of("nsenter", "--net=/run/netns/" + name)));
    }

    public List<Host> hosts() {
        return List.copyOf(hosts);
    }

    /** Drops all packets from one host to the other. */
    public void disconnect(int from, int to) {
        setNeighbour(from, to, UNUSED_MAC);
    }

    /** Undoes {@link #disconnect}. */
    public void connect(int from, int to) {
        if (from != to) {
            setNeighbour(from, to, macAddress(to));
        }
    }

    /** Disconnects a host from all others in both directions. This JVM can still reach it. */
    void isolate(int host) {
        for (int other = 0; other < hosts.size(); other++) {
            if (other != host) {
                disconnect(host, other);
                disconnect(other, host);
            }
        }
    }

    /**
     * Lets a firewall at a host block the connections to a port, also those that are open. The host's own connections still work.
     *
     * @param from a host, or the number of hosts for this JVM
     * @param silent whether packets are dropped. Otherwise they are refused
     */
    void block(int from, int to, int port, boolean silent) {
        var source = from == hosts.size() ? subnet + 254 : address(from);
        nft(
                to,
                "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; add rule ip cut in ip saddr "
                        + source + " tcp dport " + port + (silent ? " drop" : " reject with tcp reset"));
    }

    /** Drops the packets above a size that a host sends, as a switch with a smaller MTU does. */
    void dropLargePackets(int host, int bytes) {
        nft(
                host,
                "add table ip cut; add chain ip cut out { type filter hook output priority 0; }; add rule ip cut out oifname eth0"
                        + " meta length > " + bytes + " drop");
    }

    /** Limits what a host sends. Its packets then wait in a queue. The rate 0 removes the limit. */
    void limitRate(int host, int bytesPerSecond) {
        String queue = bytesPerSecond == 0 ? "pfifo" : "tbf rate " + bytesPerSecond + "bps burst 2000 limit 100000";
        ForkedCommand.of(hosts.get(host).command(List.of("sh", "-c", "tc qdisc replace dev eth0 root " + queue)))
                .run()
                .assertSucceeded();
    }

    /** Undoes {@link #block} and {@link #dropLargePackets} at all hosts. */
    void unblock() {
        for (int host = 0; host < hosts.size(); host++) {
            nft(host, "add table ip cut; delete table ip cut");
        }
    }

    private void nft(int host, String commands) {
        ForkedCommand.of(hosts.get(host).command(List.of("nft", commands)))
                .run()
                .assertSucceeded();
    }

    /** Connects all hosts again. */
    void heal() {
        for (int from = 0; from < hosts.size(); from++) {
            for (int to = 0; to < hosts.size(); to++) {
                connect(from, to);
            }
        }
    }

    private void setNeighbour(int host, int other, String macAddress) {
        ip(
                "-n",
                name(host),
                "neigh",
                "replace",
                address(other),
                "lladdr",
                macAddress,
                "dev",
                "eth0",
                "nud",
                "permanent");
    }

    private String name(int i) {
        return bridge + "h" + i;
    }

    private String address(int i) {
        return subnet + (i + 1);
    }

    private static String macAddress(int i) {
        return String.format(Locale.ROOT, "02:00:00:00:01:%02x", i + 1);
    }

    private static void ip(String... arguments) {
        var command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        ForkedCommand.of(command).run().assertSucceeded();
    }

    /** Removes the hosts. Their processes must have ended. */
    @Override
    public void close() {
        for (int i = 0; i < hosts.size(); i++) {
            ip("netns", "del", name(i));
        }
        var deletion = ForkedCommand.of("ip", "link", "del", bridge).run();
        assertThat(deletion.timedOut()).as(deletion::describe).isFalse();
    }
}
