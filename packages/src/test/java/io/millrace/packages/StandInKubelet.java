package io.millrace.packages;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of the nodes, which exist only as objects: sends their heartbeats, runs the pods that the scheduler gives them, creates
 * volumes that belong to one zone, and resolves the names of services. Each pod gets a new address.
 */
final class StandInKubelet implements AutoCloseable {
    static final String ZONE = "topology.kubernetes.io/zone";

    /** The first host of an {@link ImageRunner}. */
    static final String API_SERVER = "192.0.2.1";

    /** An image with this tag has the jars of the previous release. */
    static final String PREVIOUS_TAG = "previous";

    static final Path PREVIOUS_RELEASE = Path.of("../target/previous-release").toAbsolutePath();

    /** A node's name ends with its zone. */
    static final List<String> NODES = Stream.of(1, 2, 3)
            .flatMap(number -> Stream.of("a", "b", "c").map(zone -> "node-" + number + '-' + zone))
            .toList();

    private record Started(RunningPod pod, Future<?> end) {}

    private final KubernetesApi api;
    private final ImageRunner image;
    private final Path directory;
    private final Path logs;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final Set<String> lostZones = ConcurrentHashMap.newKeySet();

    /** By the uid of the pod. Guarded by this object. */
    private final Map<String, Started> pods = new HashMap<>();

    /** @param logs gets the output of each pod */
    StandInKubelet(KubernetesApi api, ImageRunner image, Path directory, Path logs) throws IOException {
        this.api = api;
        this.image = image;
        this.directory = directory;
        this.logs = Files.createDirectories(logs);
        for (String node : NODES) {
            api.call("POST", "/api/v1/nodes", """
                {metadata: {name: %s, labels: {kubernetes.io/hostname: %s, %s: %s}}, status: {capacity: {cpu: 8, memory: 32Gi, pods: 110}}}
                """.formatted(node, node, ZONE, zoneOf(node)));
        }
        repeat(15, this::sendHeartbeats);
        repeat(2, this::synchronize);
    }

    static String zoneOf(String node) {
        return "zone" + node.substring(node.lastIndexOf('-'));
    }

    /** Throws what has gone wrong in the background, such as a broker that has ended. */
    void check() {
        Throwable first = failure.get();
        if (first != null) {
            throw new IllegalStateException("A pod or the stand-in for the kubelet has failed. See " + logs, first);
        }
    }

    synchronized RunningPod pod(String name) {
        return pods.values().stream()
                .filter(started ->
                        started.pod().name().equals(name) && !started.end().isDone())
                .findFirst()
                .orElseThrow()
                .pod();
    }

    synchronized void loseZone(String zone) throws Exception {
        lostZones.add(zone);
        for (Started started : pods.values()) {
            if (zoneOf(started.pod().node()).equals(zone)) {
                started.pod().lose();
            }
        }
        pods.values().removeIf(started -> zoneOf(started.pod().node()).equals(zone));
    }

    void restoreZones() {
        lostZones.clear();
    }

    private interface Task {
        void run() throws Exception;
    }

    private void repeat(int seconds, Task task) {
        var _ = submit(() -> {
            do {
                task.run();
            } while (!closed.await(seconds, TimeUnit.SECONDS));
        });
    }

    private Future<?> submit(Task task) {
        return threads.submit(() -> {
            try {
                task.run();
            } catch (Exception | AssertionError e) {
                failure.compareAndSet(null, e);
            }
        });
    }

    private void sendHeartbeats() throws IOException {
        for (String node : NODES) {
            if (!lostZones.contains(zoneOf(node))) {
                api.call("PATCH", "/api/v1/nodes/" + node + "/status", """
                    {status: {conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '%s'}]}}
                    """.formatted(
                                Instant.now().truncatedTo(ChronoUnit.SECONDS)));
            }
        }
    }

    private synchronized void synchronize() throws Exception {
        for (JsonNode claim : api.list(KubernetesApi.CORE + "persistentvolumeclaims")) {
            provision(claim);
        }
        for (JsonNode pod : api.list(KubernetesApi.CORE + "pods")) {
            String node = pod.at("/spec/nodeName").asText();
            if (!node.isEmpty() && !lostZones.contains(zoneOf(node)) && closed.getCount() > 0) {
                follow(pod);
            }
        }
        image.resolveOnly(names());
    }

    private void provision(JsonNode claim) throws IOException {
        String node = claim.at("/metadata/annotations/volume.kubernetes.io~1selected-node")
                .asText();
        if (node.isEmpty() || claim.at("/spec/volumeName").isTextual()) {
            return;
        }
        String uid = claim.at("/metadata/uid").asText();
        api.call("POST", "/api/v1/persistentvolumes", """
            metadata: {name: 'volume-%s'}
            spec:
              claimRef: {namespace: default, name: %s, uid: '%s'}
              storageClassName: zonal
              accessModes: [ReadWriteOnce]
              capacity: %s
              local: {path: '%s'}
              nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: %s, operator: In, values: [%s]}]}]}}
            """.formatted(
                        uid,
                        claim.at("/metadata/name").asText(),
                        uid,
                        claim.at("/spec/resources/requests"),
                        ContainerSetup.writableDirectory(directory.resolve(uid)),
                        ZONE,
                        zoneOf(node)));
    }

    private void follow(JsonNode pod) throws Exception {
        String uid = pod.at("/metadata/uid").asText();
        String name = pod.at("/metadata/name").asText();
        Started started = pods.get(uid);
        if (pod.at("/metadata/deletionTimestamp").isMissingNode()) {
            if (started == null && pod.at("/status/phase").asText().matches("Pending|Running")) {
                var host = image.bareHost(name);
                Path log = logs.resolve(name + '-' + host.address() + ".log");
                var running = new RunningPod(api, new ContainerSetup(pod, directory.resolve(uid), api), host, log);
                pods.put(uid, new Started(running, submit(running::run)));
            }
        } else if (started != null && !started.end().isDone()) {
            started.pod().delete();
        } else {
            api.call(
                    "DELETE",
                    KubernetesApi.CORE + "pods/" + name,
                    "{gracePeriodSeconds: 0, preconditions: {uid: '" + uid + "'}}");
        }
    }

    /** There is no kube-proxy, so the name of a service has the addresses of the endpoints that would get its connections. */
    private String names() throws IOException {
        var lines = new StringBuilder();
        for (Started started : pods.values()) {
            if (!started.end().isDone()) {
                lines.append(started.pod().address() + ' ' + started.pod().name() + '\n');
            }
        }
        for (JsonNode slice : api.endpointSlices()) {
            String service =
                    slice.at("/metadata/labels/kubernetes.io~1service-name").asText() + ".default.svc.cluster.local";
            for (JsonNode endpoint : slice.path("endpoints")) {
                if (endpoint.at("/conditions/ready").asBoolean()) {
                    String address = endpoint.at("/addresses/0").asText();
                    lines.append(address + ' ' + service + '\n');
                    if (endpoint.has("hostname")) {
                        lines.append(address + ' ' + endpoint.path("hostname").asText() + '.' + service + '\n');
                    }
                }
            }
        }
        return lines.toString();
    }

    @Override
    public void close() {
        closed.countDown();
        synchronized (this) {
            pods.values().forEach(started -> {
                var _ = submit(started.pod()::lose);
            });
        }
        threads.close();
    }
}
