package io.millrace.metadata.codec;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Versions of Kafka features inside a command or an image, see {@link ImageFormatV4}. */
final class FeatureFields {
    private FeatureFields() {}

    static void write(MetadataWriter out, Map<String, Integer> versions) {
        out.list(
                new TreeMap<>(versions).entrySet(),
                feature -> out.string(feature.getKey()).int32(feature.getValue()));
    }

    static Map<String, Integer> read(MetadataReader in) {
        Map<String, Integer> versions = new HashMap<>();
        in.list(ImageFormatV4.MIN_FEATURE_BYTES, () -> Map.entry(in.string(), in.int32()))
                .forEach(feature -> versions.put(feature.getKey(), feature.getValue()));
        return Map.copyOf(versions);
    }
}
