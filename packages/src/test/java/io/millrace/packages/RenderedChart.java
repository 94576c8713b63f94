package io.millrace.packages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/** The objects of a Helm release. Does the part of a kubelet: gives a container the variables and volumes of its pod. */
record RenderedChart(List<JsonNode> objects) {
    static RenderedChart parse(String yaml) {
        return new RenderedChart(StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
                .<JsonNode>map(new ObjectMapper()::valueToTree)
                .toList());
    }

    JsonNode find(String kind, String name) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind)
                        && object.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static JsonNode container(JsonNode workload) {
        return workload.at("/spec/template/spec/containers/0");
    }

    static String[] arguments(JsonNode workload) {
        return words(container(workload).path("args"));
    }

    static String[] readinessProbe(JsonNode workload) {
        return words(container(workload).at("/readinessProbe/exec/command"));
    }

    static String[] preStopHook(JsonNode workload) {
        return words(container(workload).at("/lifecycle/preStop/exec/command"));
    }

    private static String[] words(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toArray(String[]::new);
    }

    /** @param secrets has a directory for each secret that is not a part of the release */
    void prepare(ImageRunner.Host pod, JsonNode workload, Path secrets) throws Exception {
        container(workload)
                .path("env")
                .forEach(variable -> pod.environment.put(variable.path("name").asText(), value(variable, pod)));
        Map<JsonNode, Path> mounts = new HashMap<>();
        for (JsonNode mount : container(workload).path("volumeMounts")) {
            if (!mount.path("name").asText().equals("data")) {
                mounts.put(
                        mount.path("name"), pod.volume(mount.path("mountPath").asText()));
            }
        }
        for (JsonNode volume : workload.at("/spec/template/spec/volumes")) {
            Path directory = Objects.requireNonNull(mounts.get(volume.path("name")));
            if (volume.has("secret")) {
                ChildProcess.run(
                        "cp",
                        "-rT",
                        secrets.resolve(volume.at("/secret/secretName").asText())
                                .toString(),
                        directory.toString());
            } else if (volume.has("configMap")) {
                for (var file : find("ConfigMap", volume.at("/configMap/name").asText())
                        .path("data")
                        .properties()) {
                    Files.writeString(
                            directory.resolve(file.getKey()), file.getValue().asText());
                }
            }
        }
    }

    private String value(JsonNode variable, ImageRunner.Host pod) {
        if (variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name")) {
            return pod.name();
        }
        JsonNode reference = variable.at("/valueFrom/secretKeyRef");
        if (reference.isMissingNode()) {
            String value = variable.path("value").asText();
            for (var earlier : pod.environment.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            return value;
        }
        String encoded = find("Secret", reference.path("name").asText())
                .path("data")
                .path(reference.path("key").asText())
                .asText();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
}
